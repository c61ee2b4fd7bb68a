package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.http.internal.access.Permissions;
import io.paceline.sidecar.http.HttpTokens;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.Promise;
import io.paceline.testing.Secrets;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Tests the status page's layout, search, keyboard access, token dialog and connection. */
@Interop
class PageControlsIT extends PageFixture {
  private static final String TOKEN = HttpTokens.newSecret();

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
    String writeOnly = HttpTokens.newSecret();
    Path file =
        Secrets.write(
            directory.resolve("tokens"),
            HttpTokens.line("page", TOKEN, Permissions.parse("read"))
                + HttpTokens.line("deploy", writeOnly, Permissions.parse("register:*")));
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
      browser.type(writeOnly, Keys.ENTER);
      browser.awaitText(
          "dialog[open]", text -> text.matches("(?s).*deploy.*lacks the read permission.*"));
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
}
