package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what the status page and the commands tell an operator during an incident. */
@Interop
class PageIT extends PageFixture {
  @Test
  void shows_instances_and_failed_members_live() throws IOException {
    open("#/");
    browser.awaitText("h1", "No problems"::equals);
    try (RunningAgent b = RunningAgent.start(directory, "b", "--join", agent.gossip())) {
      browser.awaitText(".verdict .sums", text -> text.startsWith("2 members alive"));
      b.cli("register", "--name", "web", "--id", "web-2", "--port", "8080");
      HttpExchange.ask(
          b.http(), "PUT /v1/agent/check/register", "{\"Name\": \"disk\", \"TTL\": \"1h\"}");
      await().until(() -> browser.count(".map .dot.critical") == 1);
      HttpExchange.ask(b.http(), "PUT /v1/agent/check/deregister/disk", "");
      await().until(() -> browser.count(".map .dot.alive") == 2);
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
    assertThat(browser.count("#announcements p")).isOne();
    assertThat(agent.cli("force-leave", "--prune", "b").exitCode()).isZero();
    browser.go("#/");
    browser.awaitText("h1", "No problems"::equals);
    assertThat(browser.count("#announcements p")).isZero();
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
    assertThat(agent.cli("services", "pay").out())
        .containsPattern("pay-1 .* critical \\(draining\\)");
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

    assertThat(status(agent, HEALTHY)).contains("1 failed (c)", "1 service down (mail)");

    assertThat(agent.cli("force-leave", "c").exitCode()).isZero();
    browser.awaitText("main", text -> text.contains("that member has since been removed"));
    assertThat(why(agent, "mail")).contains("that member has since been removed");
    assertThat(status(agent, HEALTHY)).doesNotContain("down");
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
    assertThat(status(agent, UNHEALTHY)).contains("- the node check \"disk\" on a is critical");
    HttpExchange.ask(agent.http(), "PUT /v1/agent/check/deregister/disk", "");
    agent.cli("register", "--name", "web", "--id", "web-1", "--port", "8080");
    browser.awaitText("h1", "No problems"::equals);
  }

  @Test
  void says_why_programs_cannot_look_up_a_name_or_a_tag() {
    CatalogCalls api = new CatalogCalls();
    api.register(agent, "{\"Name\": \"com.example.Orders\"}");
    api.register(agent, "{\"Name\": \"caf\\u00e9\", \"ID\": \"cafe\"}");
    api.register(agent, "{\"Name\": \"cart\", \"Tags\": [\"\\u7070\\u5ea6\"]}");
    open("#/");
    browser.awaitText(".grid", text -> text.matches("(?s).*Orders\\s+not in DNS.*"));
    browser.go("#/services/com.example.Orders");
    browser.awaitText("main", text -> text.contains("in DNS, because its name has a dot"));
    assertThat(browser.count(".names")).isZero();
    assertThat(why(agent, "com.example.Orders"))
        .contains("because its name has a dot")
        .doesNotContain(" yes ", "are available");
    assertThat(agent.cli("services").out()).containsPattern("Orders .* passing +no");
    browser.go("#/services/caf%C3%A9");
    browser.awaitText("main", text -> text.contains("in DNS, because its name is not ASCII"));
    browser.go("#/services/cart");
    browser.awaitText(
        "main", text -> text.contains("\u7070\u5ea6\" in DNS, because it is not ASCII"));
    assertThat(browser.text(".names")).contains("cart.service.lab").doesNotContain("\\");
    api.deregister(agent, "com.example.Orders");
    api.deregister(agent, "cafe");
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
      assertThat(why(agent, "bill"))
          .containsPattern("bill-1 .* critical +" + inSeconds(criticalSince));
      browser.go("#/history");
      browser.awaitText("h1", "History"::equals);
      assertThat(browser.text(".timeline").split("p failed", 2)[0]).doesNotContain("bill");
      p.cli("leave");
    }
    browser.go("#/");
    browser.awaitText("h1", "No problems"::equals);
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
        y.cli("register", "--name", "report", "--port", "1");
        open(observer, "#/");
        browser.awaitText(
            ".verdict .sums", text -> text.startsWith("3 members alive · 2 services"));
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
      assertThat(why(observer, "batch") + why(observer, "report"))
          .contains("either they have all stopped, or the network of observer is down");
      assertThat(observer.cli("status").out()).contains("2 services down (batch, report)");

      observer.cli("force-leave", "--prune", "y");
      await()
          .untilAsserted(
              () -> assertThat(observer.cli("status").out()).contains("1 service down (batch)"));
      try (RunningAgent _ = RunningAgent.start(directory, "x", options)) {
        browser.go("#/");
        browser.awaitText("h1", "No problems"::equals);
        assertThat(status(observer, HEALTHY)).doesNotContain("down");
        browser.open("about:blank");
      }
    }
  }

  @Test
  void a_thawed_agent_does_not_say_that_a_dead_member_has_returned() throws Exception {
    try (RunningAgent witness = RunningAgent.start(directory, "witness");
        RunningAgent thawed =
            RunningAgent.start(directory, "thawed", joining(witness, "--suspicion-timeout", "5m"));
        RunningAgent dead = RunningAgent.start(directory, "dead", joining(witness))) {
      dead.cli("register", "--name", "batch", "--port", "1");
      await().until(() -> thawed.cli("services").out().contains("batch"));
      signal("-STOP", thawed);
      dead.kill();
      await().until(() -> witness.cli("members", "--status", "failed").out().contains("dead"));
      signal("-CONT", thawed);

      open(thawed, "#/services/batch");
      browser.awaitText("main", text -> text.contains("waiting for dead to confirm its services"));
      browser.go("#/");
      browser.awaitText(".troubles", text -> text.contains("batch"));
      assertThat(browser.text("main")).doesNotContain("returned");
      browser.open("about:blank");
    }
  }

  @Test
  void a_tab_whose_timers_are_delayed_does_not_blame_the_agent() {
    open("#/");
    browser.awaitText("#connection", text -> text.startsWith("Live"));
    // Hold back the next poll and let a minute pass, as a browser does in a background tab.
    browser.run(
        """
        const [schedule, now] = [setTimeout, Date.now];
        return new Promise((held) => {
          window.setTimeout = (task, delay) => {
            if (delay < 1000 || delay > 2000) {
              return schedule(task, delay);
            }
            Date.now = () => now() + 60000;
            held();
          };
        });
        """);
    browser.run("document.dispatchEvent(new Event('visibilitychange'))");
    assertThat(browser.text("title")).isEqualTo("Overview · a · Paceline");
    assertThat(browser.text("#connection")).startsWith("Live");
  }

  @Test
  void back_and_forward_return_to_the_place_in_a_long_list() {
    try (RunningAgent large = RunningAgent.start(directory, "large")) {
      CatalogCalls api = new CatalogCalls();
      for (int i = 0; i < 60; i++) {
        api.register(large, "{\"Name\": \"svc-" + i + "\"}");
        api.register(large, "{\"Name\": \"svc-0\", \"ID\": \"worker-" + i + "\"}");
      }
      open(large, "#/services?all");
      browser.awaitText("h1", "60 services"::equals);
      browser.run("scrollTo(0, 900)");
      browser.go("#/services/svc-0");
      browser.awaitText("tbody", text -> text.contains("worker-59"));
      awaitScroll(0);
      browser.run("scrollTo(0, 1200)");

      browser.run("history.back()");
      awaitScroll(900);
      browser.run("history.forward()"); // this view has to load its instances again
      awaitScroll(1200);
      browser.run(
          """
          const search = document.getElementById('search');
          search.value = 'svc-59';
          search.dispatchEvent(new Event('input'));
          """);
      browser.awaitText("h1", text -> text.contains("match"));
      browser.run("history.back()");
      awaitScroll(1200);

      browser.go("#/services?all"); // a link starts at the top, even to a view that was visited
      browser.awaitText("h1", "60 services"::equals);
      awaitScroll(0);
      browser.open("about:blank");
    }
  }

  private void awaitScroll(long position) {
    await().untilAsserted(() -> assertThat(browser.run("return scrollY")).isEqualTo(position));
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
      assertThat(status(s1, HEALTHY)).contains("1 suspect (s3)");
      browser.go("#/services/api");

      s2.cli("deregister", "api");
      browser.awaitText("main", text -> text.contains("because no instance is better"));
      assertThat(srvRecords(s1, "api")).singleElement().asString().contains("s3.node");
      browser.open("about:blank");
    }
  }
}
