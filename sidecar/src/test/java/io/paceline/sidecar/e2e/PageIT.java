package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.http.internal.access.Permissions;
import io.paceline.sidecar.http.HttpTokens;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.Promise;
import io.paceline.testing.Secrets;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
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
    browser.awaitText("main", text -> text.contains("b joined") && text.contains("b failed"));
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
        "main", text -> text.contains("(1 maintenance)") && text.contains("no answer"));
    assertThat(browser.text("main")).doesNotContain("critical");
    api.deregister(agent, "shop");
  }

  @Test
  void service_that_vanished_with_its_member_is_down_even_after_force_leave() {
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
        ".troubles", text -> text.startsWith("c failed; 1 service is down as a result (mail)"));
    assertThat(browser.count(".troubles li")).isOne();
    assertThat(agent.cli("force-leave", "--prune", "c").exitCode()).isZero();
    open("#/");
    browser.awaitText("h1", "1 problem"::equals);
    assertThat(browser.text(".troubles")).startsWith("mail is down: last seen on c");
    assertThat(browser.count(".troubles time")).isOne();

    agent.cli("register", "--name", "mail", "--port", "25");
    browser.awaitText("h1", "No problems"::equals);
    agent.cli("deregister", "mail");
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
      browser.awaitText("dialog[open]", text -> text.contains("rejected this token"));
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

  private static void signal(String signal, RunningAgent to) throws Exception {
    assertThat(new ProcessBuilder("sh", "-c", "kill " + signal + " " + to.pid()).start().waitFor())
        .isZero();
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
      s3.cli("register", "--name", "api", "--port", "3");
      open(s1, "#/services/api");
      browser.awaitText("main", text -> text.contains("s2") && text.contains("s3"));
      s3.kill();
      browser.awaitText("main", text -> text.contains("1 of 2 instances available (1 suspect)"));
      assertThat(srvRecords(s1, "api")).singleElement().asString().contains("s2.node");

      s2.cli("deregister", "api");
      browser.awaitText("main", text -> text.contains("because no instance is better"));
      assertThat(srvRecords(s1, "api")).singleElement().asString().contains("s3.node");
      browser.open("about:blank");
    }
  }

  @Test
  void with_consul_a_killed_member_is_one_host_and_an_unread_service_is_not_known()
      throws IOException {
    try (ConsulProcess consul = ConsulProcess.startDev();
        RunningAgent c1 = RunningAgent.start(directory, "c1", "--consul", consul.http());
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

      consul.kill();
      browser.go("#/services/unread");
      browser.awaitText("main", text -> text.contains("unread is not known"));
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
