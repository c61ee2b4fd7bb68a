package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.http.internal.access.Permissions;
import io.paceline.sidecar.http.HttpTokens;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.Promise;
import io.paceline.testing.Secrets;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.xbill.DNS.Type;

/** Tests the packaged agent's web UI at {@code /ui/} in a real browser. */
@Tag("stable-network")
@Interop
class PageIT {
  private static final String TOKEN = HttpTokens.newSecret();

  @TempDir static Path directory;

  private static HeadlessBrowser browser;
  private static RunningAgent agent;

  @BeforeAll
  static void start() {
    browser = new HeadlessBrowser(directory);
    agent = RunningAgent.start(directory, "a", "--dns-domain", "lab");
    agent.cli("register", "--name", "web", "--id", "web-1", "--port", "8080");
  }

  @AfterAll
  static void stop() {
    if (browser != null) {
      browser.close();
    }
    if (agent != null) {
      agent.close();
    }
  }

  /** Catches security policy violations, failed requests and script errors. */
  @AfterEach
  void the_browser_console_has_no_errors() {
    assertThat(browser.consoleErrors()).isEmpty();
  }

  @Test
  void shows_instances_and_failed_members_live() {
    open("#/");
    browser.awaitText("h1", "No problems"::equals);
    try (RunningAgent b = RunningAgent.start(directory, "b", "--join", agent.gossip())) {
      browser.awaitText(".verdict .sums", text -> text.startsWith("2 members alive"));
      b.cli("register", "--name", "web", "--id", "web-2", "--port", "8080");
      browser.go("#/services/web");
      browser.awaitText(
          "main", text -> text.contains("web-2") && text.contains("all instances are"));
      b.kill();
    }
    browser.awaitText("main", text -> text.contains("1 of 2 instances available (1 lost)"));
    assertThat(browser.text(".names")).doesNotContain("undefined");
    browser.awaitText("#connection", text -> text.endsWith("a in dc1"));
    // The failure is also announced to screen readers.
    browser.awaitText("#announcements", text -> text.contains("b failed"));
    browser.go("#/");
    browser.awaitText(
        ".troubles", text -> text.startsWith("b failed; 1 service has lost an instance (web)"));
    assertThat(browser.count(".troubles li")).isOne();
    // Maintenance alone is no problem, but here it takes away the last instance.
    agent.cli("maint", "--service", "web-1");
    browser.awaitText(
        ".troubles",
        text -> text.contains("web has no available instance (1 lost, 1 maintenance)"));
    agent.cli("maint", "--service", "web-1", "--off");
    browser.go("#/members/b");
    browser.awaitText(
        "main", text -> text.contains("declared dead") && text.contains("b failed: "));
    browser.go("#/history");
    // Which of the two it says depends on how long the shared agent has been running.
    browser.awaitText(
        "main",
        text -> text.matches("(?s).*b (joined|was first seen).*") && text.contains("b failed"));
    browser.awaitText("main", text -> text.contains("web (web-2) was registered on b"));
    assertThat(agent.cli("force-leave", "--prune", "b").exitCode()).isZero();
    browser.go("#/");
    browser.awaitText("h1", "No problems"::equals);
  }

  @Test
  void the_map_labels_members_that_are_close_together() {
    open("#/");
    Object labels =
        browser.run(
            """
            const at = (x) => ({ Vec: [x, 0], Height: 0, Adjustment: 0 });
            const places = new Map([['a', at(0)], ['b', at(0.001)], ['c', at(0.0012)]]);
            const members = [...places.keys()].map((name) => ({ name, status: 'alive' }));
            return import('/ui/map.js').then(({ roundTripMap }) =>
                roundTripMap(members, places, 'a').querySelectorAll('.name').length);
            """);
    assertThat(labels).isEqualTo(3L);
  }

  @Test
  void draining_instance_is_marked_and_not_counted() {
    CatalogCalls api = new CatalogCalls();
    api.register(agent, "{\"Name\": \"pay\", \"ID\": \"pay-1\", \"Drain\": \"10m\"}");
    api.register(agent, "{\"Name\": \"pay\", \"ID\": \"pay-2\"}");
    open("#/services/pay");
    browser.awaitText("main", text -> text.contains("draining") && text.contains("1 of 2"));
    api.register(
        agent,
        "{\"Name\": \"pay\", \"ID\": \"pay-1\", \"Drain\": \"10m\", \"Check\": {\"TTL\": \"1h\"}}");
    browser.awaitText(
        "tbody", text -> text.contains("critical") && text.contains("it is draining"));
    api.deregister(agent, "pay-1");
    api.deregister(agent, "pay-2");
  }

  @Test
  void maintenance_is_named_and_is_not_a_problem() {
    CatalogCalls api = new CatalogCalls();
    api.register(agent, "{\"Name\": \"shop\"}");
    open("#/");
    browser.awaitText(".grid", text -> text.contains("shop"));
    agent.cli("maint", "--service", "shop");
    browser.awaitText(".grid", text -> text.contains("maintenance"));
    browser.awaitText("main", text -> text.contains("shop entered maintenance"));
    assertThat(browser.text(".verdict")).doesNotContain("shop");
    browser.go("#/services/shop");
    browser.awaitText(
        "main", text -> text.contains("(1 maintenance)") && text.contains("NXDOMAIN"));
    assertThat(browser.text("main")).doesNotContain("critical");
    api.deregister(agent, "shop");
  }

  @Test
  void service_that_vanished_with_its_member_is_down_until_force_leave() {
    open("#/services");
    try (RunningAgent c = RunningAgent.start(directory, "c", "--join", agent.gossip())) {
      c.cli("register", "--name", "mail", "--port", "25");
      c.cli("register", "--name", "retired", "--port", "1");
      browser.awaitText("main", text -> text.contains("mail") && text.contains("retired"));
      c.cli("deregister", "retired");
      browser.awaitText("main", text -> !text.contains("retired"));
      c.kill();
    }
    browser.awaitText("main", text -> text.matches("(?s).*mail\\s+down.*"));
    browser.go("#/");
    browser.awaitText(
        ".troubles", text -> text.startsWith("c failed; 1 service has no live instance (mail)"));
    assertThat(browser.count(".troubles li")).isOne();
    browser.go("#/services/mail");
    browser.awaitText(".names", text -> text.contains("SERVFAIL"));

    assertThat(agent.cli("force-leave", "c").exitCode()).isZero();
    browser.awaitText("main", text -> text.contains("that member has since been removed"));
    browser.go("#/");
    browser.awaitText("h1", "No problems"::equals);
    assertThat(agent.cli("force-leave", "--prune", "c").exitCode()).isZero();
    open("#/");
    browser.awaitText("h1", "No problems"::equals);
  }

  @Test
  void a_failing_node_check_is_one_problem_with_or_without_services() throws IOException {
    open("#/");
    HttpExchange.ask(
        agent.http(), "PUT /v1/agent/check/register", "{\"Name\": \"disk\", \"TTL\": \"1h\"}");
    browser.awaitText(
        ".troubles",
        text -> text.startsWith("a: node check disk is critical; 1 service has no available"));
    assertThat(browser.text("h1")).isEqualTo("1 problem");

    agent.cli("deregister", "web-1");
    browser.awaitText(".troubles", text -> text.startsWith("a: node check disk is critical ·"));
    assertThat(browser.text("nav a[href='#/members']")).matches("(?s)Members\\s*1.*");
    HttpExchange.ask(agent.http(), "PUT /v1/agent/check/deregister/disk", "");
    agent.cli("register", "--name", "web", "--id", "web-1", "--port", "8080");
    browser.awaitText("h1", "No problems"::equals);
  }

  @Test
  void says_why_programs_cannot_look_up_a_name_or_a_tag() {
    CatalogCalls api = new CatalogCalls();
    api.register(agent, "{\"Name\": \"com.example.Orders\"}");
    api.register(agent, "{\"Name\": \"cart\", \"Tags\": [\"\\u7070\\u5ea6\"]}");
    open("#/");
    browser.awaitText(".grid", text -> text.matches("(?s).*Orders\\s+not in DNS.*"));
    browser.go("#/services/com.example.Orders");
    browser.awaitText("main", text -> text.contains("in DNS, because its name has a dot"));
    assertThat(browser.count(".names")).isZero();
    browser.go("#/services/cart");
    browser.awaitText(
        "main", text -> text.contains("\u7070\u5ea6\" in DNS, because it is not ASCII"));
    assertThat(browser.text(".names")).contains("cart.service.lab").doesNotContain("\\");
    api.deregister(agent, "com.example.Orders");
    api.deregister(agent, "cart");
  }

  @Test
  void times_outlast_a_pause_a_flood_of_events_and_a_later_problem() throws Exception {
    CatalogCalls api = new CatalogCalls();
    String bill =
        "{\"Name\": \"bill\", \"ID\": \"%s\", \"Check\": {\"TTL\": \"1h\", \"Status\": \"passing\"}}";
    try (RunningAgent p = RunningAgent.start(directory, "p", "--join", agent.gossip())) {
      api.register(p, bill.formatted("bill-1"));
      api.register(p, bill.formatted("bill-2"));
      open("#/services/bill");
      browser.awaitText("main", text -> text.contains("bill-2"));
      browser.go("#/");
      HttpExchange.ask(p.http(), "PUT /v1/agent/check/fail/service:bill-1", "");
      browser.awaitText(".troubles", text -> text.contains("(1 critical)"));
      // The exact time is text, so it needs no mouse.
      assertThat(browser.text(".troubles")).containsPattern("since .*\\d\\d:\\d\\d:\\d\\d");
      Object criticalSince = problemTime();
      HttpExchange.ask(p.http(), "PUT /v1/agent/check/warn/service:bill-2", "");
      browser.awaitText(".troubles", text -> text.contains("(1 critical, 1 warning)"));
      assertThat(problemTime()).isEqualTo(criticalSince);

      signal("-STOP", p);
      browser.awaitText(".troubles", text -> text.matches("(?s)p failed.*since.*"));
      Object failedSince = problemTime();
      // Each of the page's reads brings at most 256 events, and it keeps 500.
      for (String service : List.of("flood1", "flood2")) {
        for (int i = 0; i < 128; i++) {
          api.register(agent, "{\"Name\": \"" + service + "\"}");
          api.deregister(agent, service);
        }
        agent.cli("event", service);
        browser.awaitText(".timeline", text -> text.contains("event " + service));
      }
      assertThat(problemTime()).isEqualTo(failedSince);
      browser.go("#/members/p");
      browser.awaitText("main", text -> text.matches("(?s).*History.*p failed.*"));

      signal("-CONT", p);
      browser.go("#/");
      browser.awaitText(".troubles", text -> text.matches("bill has .*1 critical, 1 warning.*"));
      assertThat(problemTime()).isEqualTo(criticalSince);
      browser.go("#/history");
      browser.awaitText("h1", "History"::equals);
      assertThat(browser.text(".timeline").split("p failed", 2)[0]).doesNotContain("bill");
      p.cli("leave");
    }
    browser.go("#/");
    browser.awaitText("h1", "No problems"::equals);
  }

  private static @Nullable Object problemTime() {
    return browser.run("return document.querySelector('.troubles time').dateTime");
  }

  @Test
  void two_failures_name_the_observer_and_end_when_a_member_returns_without_its_service()
      throws Exception {
    String[] fast = {"--probe-interval", "200ms"};
    try (RunningAgent observer = RunningAgent.start(directory, "observer", fast)) {
      String[] options =
          joining(observer, "--probe-interval", "200ms", "--bind", "127.0.0.1:" + Ports.free());
      try (RunningAgent x = RunningAgent.start(directory, "x", options);
          RunningAgent y = RunningAgent.start(directory, "y", joining(observer, fast))) {
        x.cli("register", "--name", "batch", "--port", "1");
        open(observer, "#/");
        browser.awaitText(".verdict .sums", text -> text.startsWith("3 members alive · 1 service"));
        signal("-STOP", x, y); // at once, so that neither can confirm the failure of the other
        x.kill();
        y.kill();
      }
      browser.awaitText(
          ".troubles", text -> text.contains("x failed") && text.contains("y failed"));
      StringBuilder causes = new StringBuilder();
      for (String member : List.of("x", "y")) {
        browser.go("#/members/" + member);
        browser.awaitText("main", text -> text.contains(member + " failed: "));
        causes.append(browser.text("main .sums"));
      }
      assertThat(causes)
          .contains("either they have all stopped, or the network of observer is down")
          .doesNotContain("this member");

      observer.cli("force-leave", "--prune", "y");
      try (RunningAgent _ = RunningAgent.start(directory, "x", options)) {
        browser.go("#/");
        browser.awaitText("h1", "No problems"::equals);
        browser.open("about:blank");
      }
    }
  }

  @Test
  void a_restarted_agent_says_what_it_cannot_know() throws IOException {
    Path services = Files.createDirectory(directory.resolve("services"));
    String[] options =
        joining(
            agent,
            "--data-dir",
            directory.resolve("data").toString(),
            "--service-dir",
            services.toString(),
            "--bind",
            "127.0.0.1:" + Ports.free());
    CatalogCalls api = new CatalogCalls();
    api.register(agent, "{\"Name\": \"sick\", \"Check\": {\"TTL\": \"1h\"}}");
    try (RunningAgent before = RunningAgent.start(directory, "r", options);
        RunningAgent gone = RunningAgent.start(directory, "gone", joining(before))) {
      Path peers = directory.resolve("data/peers");
      await().until(() -> Files.exists(peers) && Files.readString(peers).contains(gone.name()));
      await().until(() -> agent.cli("members").out().contains(gone.name()));
      before.kill();
      gone.kill();
    }
    await().until(() -> agent.cli("members", "--status", "failed").out().contains("gone"));

    try (RunningAgent after = RunningAgent.start(directory, "r", options)) {
      open(after, "#/");
      browser.awaitText(".troubles", text -> text.matches("sick has .* first seen at .*"));
      assertThat(browser.text(".verdict"))
          .containsPattern("r has been watching since .*\\d\\d:\\d\\d:\\d\\d")
          .contains("1 problem", "has not found gone again");
      assertThat(after.cli("status").exitCode()).isZero();
      assertThat(after.cli("status").out()).contains("has not found gone again");

      Files.writeString(services.resolve("pay.yaml"), "service: {name: pay, prot: 80}");
      browser.go("#/services/pay");
      browser.awaitText(
          "main", text -> text.contains("not registered") && text.contains("pay.yaml"));
      browser.open("about:blank");
      after.cli("leave");
    }
    agent.cli("force-leave", "--prune", "gone");
    api.deregister(agent, "sick");
    open("#/");
    browser.awaitText("h1", "No problems"::equals);
  }

  @Test
  void history_does_not_show_a_critical_registration_as_passing() {
    CatalogCalls api = new CatalogCalls();
    open("#/history");
    api.register(agent, "{\"Name\": \"ill\", \"Check\": {\"TTL\": \"1h\"}}");
    browser.awaitText(".timeline", text -> text.startsWith("ill was registered"));
    assertThat(browser.count(".timeline li:first-child .passing")).isZero();
    api.deregister(agent, "ill");
  }

  @Test
  void history_sorts_member_events_and_user_events_together() {
    open("#/history");
    agent.cli("event", "deploy");
    browser.awaitText(".timeline", text -> text.startsWith("event deploy"));
    agent.cli("tags", "--set", "build=2");
    browser.awaitText(".timeline", text -> text.startsWith("a changed its tags"));
    open("#/history");
    browser.awaitText(".timeline", text -> text.contains("a joined"));
    assertThat(browser.text(".timeline"))
        .containsSubsequence("a changed its tags", "event deploy", "a joined");
  }

  @Test
  void service_shows_check_output_and_dns_names_to_copy_at_every_width() throws IOException {
    CatalogCalls api = new CatalogCalls();
    api.register(
        agent,
        "{\"Name\": \"db\", \"Zone\": \"z1\", \"Tags\": [\"v2\"], \"Meta\": {\"build\": \"7\"}, \"Check\": {\"TTL\":"
            + " \"1h\"}}");
    open("#/services/db");
    HttpExchange.ask(agent.http(), "PUT /v1/agent/check/warn/service:db?note=replicating", "");
    browser.awaitText("td.checks", text -> text.contains("replicating"));
    assertThat(browser.text("main table")).contains("build=7", "zone z1");
    String wide = "x".repeat(300);
    HttpExchange.ask(agent.http(), "PUT /v1/agent/check/pass/service:db?note=" + wide, "");
    browser.awaitText("td.checks", text -> text.contains(wide));
    String clipped =
        "return [...document.querySelectorAll('html, .table')].some(e => e.scrollWidth >"
            + " e.clientWidth)";
    for (int width : List.of(375, 768, 1280)) {
      browser.resize(width);
      assertThat(browser.run(clipped)).as("clipped at %d px", width).isEqualTo(false);
    }
    assertThat(browser.text(".names")).contains("_db._tcp.service.lab", "v2.db.service.lab");
    browser.click(".copy");
    browser.type("/");
    browser.press(Keys.SHIFT, Keys.INSERT); // paste
    assertThat(browser.run("return document.activeElement.value")).isEqualTo("db.service.lab");
    api.deregister(agent, "db");
  }

  @Test
  @Promise("T9")
  void text_from_peers_is_never_markup() {
    String markup = "<img src=x onerror=alert(1)>";
    String persian = "\u0645\u06cc\u200c\u062e"; // with a joiner, which is part of the spelling
    agent.cli(
        "register",
        "--name",
        "evil",
        "--port",
        "1",
        "--tag",
        markup,
        "--tag",
        "a\u202eb",
        "--tag",
        persian);
    open("#/services/evil");
    browser.awaitText("main", text -> text.contains(markup) && text.contains("a?b"));
    assertThat(browser.text("tbody")).contains(persian);
    assertThat(browser.count("main img")).isZero();
    agent.cli("deregister", "evil");
  }

  @Test
  void can_be_navigated_with_the_keyboard() {
    open("#/");
    browser.awaitText("h1", "No problems"::equals);
    browser.type("/");
    browser.type("web 8080");
    browser.awaitText("h1", "1 match"::equals);
    assertThat(browser.run("return location.hash")).isEqualTo("#/search?q=web+8080");
    browser.press(Keys.TAB); // focus the first search result
    browser.press(Keys.ENTER);
    browser.awaitText("h1", text -> text.startsWith("web"));
    browser.run("history.back()");
    browser.awaitText("h1", "1 match"::equals);

    open("#/");
    browser.awaitText("h1", "No problems"::equals);
    browser.type("/");
    browser.type("we", Keys.ENTER);
    browser.awaitText("main", text -> text.contains("web is healthy"));
    browser.go("#/search?q=" + "w+".repeat(17));
    browser.awaitText("h1", "Too many words"::equals);
  }

  @Test
  void has_no_accessibility_violations() {
    open("#/");
    for (String colours : List.of("light", "dark")) {
      browser.prefer(colours);
      for (String view : List.of("#/", "#/services", "#/services/web", "#/members/a")) {
        browser.go(view);
        browser.awaitText("main", text -> text.contains("web"));
        assertThat(browser.barriers()).as(view + " " + colours).isEqualTo(List.of());
      }
    }
  }

  @Test
  @Promise("T9")
  void asks_for_the_token_of_an_agent_that_has_one() throws IOException {
    Path file =
        Secrets.write(
            directory.resolve("tokens"), HttpTokens.line("page", TOKEN, Permissions.parse("read")));
    try (RunningAgent guarded =
        RunningAgent.start(
            directory, "guarded", "--allow-unencrypted", "--http-tokens", file.toString())) {
      browser.open("http://" + guarded.http());
      browser.awaitText("dialog[open]", text -> text.contains("requires a token"));
      browser.type("\u0442\u043e\u043a\u0435\u043d in another script", Keys.ENTER);
      browser.awaitText("dialog[open]", text -> text.contains("characters that no token has"));
      browser.type("a wrong but long token", Keys.ENTER);
      browser.awaitText(
          "dialog[open]",
          text -> text.matches("(?s).*rejected this token.*lacks the read permission.*"));
      browser.type("\u201c" + TOKEN + "\u200b\u201d", Keys.ENTER);
      browser.awaitText("h1", "No problems"::equals);
      assertThat(String.valueOf(browser.run("return location.href"))).doesNotContain(TOKEN);
      assertThat(browser.consoleErrors()).allMatch(refused -> refused.contains("403"));
      // Leave the page before its agent stops.
      browser.open("about:blank");
    }
  }

  @Test
  void search_puts_the_exact_name_first_and_says_that_a_list_is_cut() {
    try (RunningAgent busy = RunningAgent.start(directory, "busy")) {
      CatalogCalls api = new CatalogCalls();
      for (int i = 0; i < 101; i++) {
        api.register(busy, "{\"Name\": \"a-worker\", \"ID\": \"w" + i + "\"}");
      }
      api.register(busy, "{\"Name\": \"Worker\"}");
      open(busy, "#/search?q=worker.service.consul");
      // The services and the instances arrive separately: 2 and 102.
      browser.awaitText("h1", "104 matches"::equals);
      assertThat(browser.text("main")).contains("Showing the first 100 of 102.");
      assertThat(browser.text("tbody th")).isEqualTo("Worker");
      assertThat(browser.text("tbody th.id")).isEqualTo("Worker");

      api.register(busy, "{\"Name\": \"worker a\"}");
      browser.go("#/search?q=worker+a");
      browser.awaitText("tbody th", "worker a"::equals);
      browser.awaitText("tbody th.id", "worker a"::equals);
      browser.go("#/services/a-worker");
      browser.awaitText(".names", text -> text.contains("at most 100 of 101 instances"));
      Object scrolled =
          browser.run(
              """
              scrollTo(0, 500);
              location.hash += '?all';
              return new Promise((done) => addEventListener('hashchange', () => done(scrollY)));
              """);
      assertThat(scrolled).isEqualTo(500L);
      browser.open("about:blank");
    }
  }

  @Test
  void says_that_its_agent_hangs_or_has_died_and_follows_the_next_one() throws Exception {
    String[] http = {"--http", "127.0.0.1:" + Ports.free()};
    try (RunningAgent first = RunningAgent.start(directory, "first", http)) {
      first.cli("register", "--name", "old", "--port", "1");
      open(first, "#/");
      browser.awaitText(".grid", text -> text.contains("old"));
      signal("-STOP", first);
      browser.awaitText("h1", "The agent does not respond"::equals);
      signal("-CONT", first);
      browser.awaitText("h1", "No problems"::equals);
      first.kill();
    }
    browser.awaitText("h1", "The agent is unreachable"::equals);
    assertThat(browser.text("title")).matches("Not live since [\\d:]+: the agent is unreachable.*");
    assertThat(browser.text(".old")).contains("At the last contact: no problems");

    try (RunningAgent second = RunningAgent.start(directory, "second", http)) {
      browser.awaitText("#connection", ("Live · " + second.name() + " in dc1")::equals);
      assertThat(browser.text("main")).contains("Nothing is registered").doesNotContain("first");
      browser.open("about:blank");
    }
    assertThat(browser.consoleErrors()).allMatch(error -> error.contains("net::ERR_"));
  }

  private static void signal(String signal, RunningAgent... to) throws Exception {
    String pids = Stream.of(to).map(one -> " " + one.pid()).collect(Collectors.joining());
    assertThat(new ProcessBuilder("sh", "-c", "kill " + signal + pids).start().waitFor()).isZero();
  }

  @Test
  void more_windows_than_the_browser_has_connections_are_all_live() {
    CatalogCalls api = new CatalogCalls();
    open("#/");
    try {
      for (int i = 0; i < 6; i++) {
        browser.openWindow(agent.url("/ui/"));
      }
      api.register(agent, "{\"Name\": \"queue\", \"Check\": {\"TTL\": \"1h\"}}");
      browser.inEachWindow(
          () -> browser.awaitText(".troubles", text -> text.contains("queue has no available")));
    } finally {
      browser.closeOtherWindows();
      api.deregister(agent, "queue");
    }
  }

  @Test
  void a_suspect_is_in_dns_only_while_no_instance_is_better() {
    String[] patient = {"--probe-interval", "200ms", "--suspicion-timeout", "5m"};
    try (RunningAgent s1 = RunningAgent.start(directory, "s1", patient);
        RunningAgent s2 = RunningAgent.start(directory, "s2", joining(s1, patient));
        RunningAgent s3 = RunningAgent.start(directory, "s3", joining(s1, patient))) {
      s2.cli("register", "--name", "api", "--port", "2");
      s3.cli("register", "--name", "other", "--port", "3");
      s3.cli("register", "--name", "api", "--port", "3");
      open(s1, "#/services/api");
      browser.awaitText("main", text -> text.contains("s2") && text.contains("s3"));
      s3.kill();
      browser.awaitText("main", text -> text.contains("1 of 2 instances available (1 suspect)"));
      assertThat(srvRecords(s1, "api")).singleElement().asString().contains("s2.node");
      browser.go("#/");
      browser.awaitText(
          ".troubles", text -> text.startsWith("s3 is suspected to have failed; 2 services have"));
      assertThat(browser.text("h1")).isEqualTo("1 problem");
      browser.go("#/services/api");

      s2.cli("deregister", "api");
      browser.awaitText("main", text -> text.contains("because no instance is better"));
      assertThat(srvRecords(s1, "api")).singleElement().asString().contains("s3.node");
      browser.open("about:blank");
    }
  }

  @Test
  void with_consul_a_killed_member_is_one_host_and_an_outage_is_one_problem_with_its_time()
      throws IOException {
    try (ConsulProcess consul = ConsulProcess.startDev();
        RunningAgent c1 =
            RunningAgent.start(
                directory, "c1", "--consul", consul.http(), "--consul-max-stale", "12s");
        RunningAgent c2 =
            RunningAgent.start(directory, "c2", joining(c1, "--consul", consul.http()))) {
      c1.cli("register", "--name", "api", "--port", "1");
      c2.cli("register", "--name", "api", "--port", "2");
      open(c1, "#/members/c2");
      browser.awaitText("main", text -> text.contains("Round trip"));
      browser.awaitText("tbody", text -> text.contains("passing"));

      c2.kill();
      browser.go("#/services/api");
      browser.awaitText("tbody", text -> text.contains("c2 failed"));
      browser.awaitText("main", text -> text.contains("1 of 2 instances available"));
      assertThat(browser.text("tbody")).doesNotContain("paceline-c");
      assertThat(srvRecords(c1, "api")).hasSize(1);

      browser.go("#/");
      browser.awaitText(".troubles", text -> text.startsWith("c2 failed"));
      assertThat(browser.text("h1")).isEqualTo("1 problem");
      c1.cli("force-leave", "c2");
      browser.awaitText("h1", "No problems"::equals);

      consul.kill();
      browser.awaitText(
          ".troubles",
          text -> text.matches("(?s)c1: Consul has been unavailable since .*\\d:\\d\\d.*"));
      browser.go("#/services/unread");
      browser.awaitText("main", text -> text.contains("unread is not known"));
      browser.go("#/");
      browser.awaitText(".grid", text -> text.contains("stale"));
      assertThat(browser.count(".grid .passing")).isZero();
      assertThat(browser.text(".troubles")).containsOnlyOnce("no response from Consul");
      browser.open("about:blank");
    }
  }

  private static String[] joining(RunningAgent seed, String... options) {
    return Stream.concat(Stream.of("--join", seed.gossip()), Stream.of(options))
        .toArray(String[]::new);
  }

  private static List<String> srvRecords(RunningAgent of, String service) {
    return DnsClient.UDP.answer(of, service + ".service.consul", Type.SRV);
  }

  private static void open(String view) {
    open(agent, view);
  }

  private static void open(RunningAgent of, String view) {
    // Force a reload, because changing only the URL fragment doesn't trigger one.
    browser.open("about:blank");
    browser.open(of.url("/ui/" + view));
  }
}
