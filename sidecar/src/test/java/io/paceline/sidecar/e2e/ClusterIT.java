package io.paceline.sidecar.e2e;

import static io.paceline.sidecar.e2e.DnsClient.TCP;
import static io.paceline.sidecar.e2e.DnsClient.UDP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.testing.Interop;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.PacelineJar.Result;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Tests the packaged agent end to end. All tests share two agents. Tests that need to stop an agent
 * start a third one.
 */
class ClusterIT {
  private static final int ALIVE = 1; // Serf status codes
  private static final int LEFT = 3;

  @TempDir static Path directory;

  private static RunningAgent a;
  private static RunningAgent c;

  private @Nullable RunningAgent third;

  @BeforeAll
  static void start() {
    a = RunningAgent.start(directory, "a");
    c = RunningAgent.start(directory, "c", "--tag", "role=db", "--join", a.gossip()).awaitReady();
  }

  @AfterAll
  static void stop() {
    a.close();
    c.close();
  }

  /**
   * Shuts the third agent down gracefully. If several of their peers were killed, the two shared
   * agents might conclude that their own network is faulty.
   */
  @AfterEach
  void letThirdLeave() {
    if (third != null) {
      try (RunningAgent leaving = third) {
        leaving.cli("leave"); // it may have left already
      }
    }
  }

  /** Starts a third agent and waits until both shared agents see it as alive. */
  private RunningAgent third(String name) {
    RunningAgent agent = RunningAgent.start(directory, name, "--join", a.gossip()).awaitReady();
    third = agent;
    for (RunningAgent shared : List.of(a, c)) {
      await().until(() -> status(shared, name) == ALIVE);
    }
    return agent;
  }

  @Test
  void service_is_registered_at_one_agent_and_resolved_at_another() {
    Result registered =
        c.cliProcess(
            "register",
            "--name",
            "web",
            "--id",
            "web-1",
            "--port",
            "8080",
            "--tag",
            "v1",
            "--meta",
            "path=/",
            "--meta",
            "secure=true");
    assertThat(registered.err()).isEmpty();
    assertThat(registered.out()).isEqualTo("registered web (id web-1)\n");

    await().until(() -> !UDP.answer(a, "web.service.consul", Type.A).isEmpty());
    assertThat(UDP.answer(a, "_web._tcp.service.consul", Type.SRV))
        .containsExactly("1 1 8080 c.node.dc1.consul.");
    assertThat(TCP.answer(a, "_web._tcp.service.consul", Type.SRV))
        .containsExactly("1 1 8080 c.node.dc1.consul.");
    assertThat(UDP.answer(a, "web.service.consul", Type.A)).containsExactly("127.0.0.1");
    assertThat(UDP.answer(a, "v1.web.service.consul", Type.A)).containsExactly("127.0.0.1");
    assertThat(UDP.query(a, "_web._tcp.service.consul", Type.SRV).getSection(Section.ADDITIONAL))
        .extracting(record -> record.getName() + " " + record.rdataToString())
        .contains("c.node.dc1.consul. 127.0.0.1");

    Result deregistered = c.cli("deregister", "web-1");
    assertThat(deregistered.out()).isEqualTo("deregistered web-1\n");
    await().until(() -> UDP.query(a, "web.service.consul", Type.A).getRcode() == Rcode.NXDOMAIN);
  }

  @Test
  void services_are_shown_as_text_and_json() {
    c.cli("register", "--name", "api", "--id", "x", "--port", "1", "--tag", "v1", "--meta", "k=v");
    await().until(() -> a.cli("services").out().contains("api"));
    assertThat(a.cli("services").out())
        .containsPattern("SERVICE +ID +NODE +ADDRESS +STATUS +DNS +TAGS +META\n")
        .containsPattern("api +x +c +127.0.0.1:1 +passing +yes +v1 +k=v\n");
    assertThat(json(a.cli("services", "--json", "another"))).isEmpty();
    JsonObject instance =
        json(a.cli("services", "--json", "another", "api")).get(0).getAsJsonObject();
    assertThat(instance.get("Node").getAsString()).isEqualTo("c");
    assertThat(instance.getAsJsonObject("Meta").get("k").getAsString()).isEqualTo("v");
    c.cli("deregister", "x");
  }

  @Test
  void instance_is_browsed_as_rfc_6763_says() {
    c.cli("register", "--name", "site", "--id", "s1", "--port", "80", "--meta", "path=/x");
    await().until(() -> !UDP.answer(a, "site.service.consul", Type.A).isEmpty());
    assertThat(UDP.answer(a, "_services._dns-sd._udp.service.consul", Type.PTR))
        .contains("_site._tcp.service.consul.");
    String instance = UDP.answer(a, "_site._tcp.service.consul", Type.PTR).get(0);
    assertThat(instance).endsWith("._site._tcp.service.consul.");
    assertThat(UDP.answer(a, instance, Type.SRV))
        .singleElement()
        .asString()
        .startsWith("0 1 80 "); // the name has a single instance, so weights do not apply
    assertThat(UDP.answer(a, instance, Type.TXT)).containsExactly("path=/x");
  }

  @Test
  void members_are_shown_as_text_and_json() {
    assertThat(a.cli("members").out())
        .containsPattern("NAME +ADDRESS +STATUS +VERSION +TAGS\n")
        .containsPattern("(?m)^c +" + c.gossip() + " +alive +.*role=db.*\n");
    JsonObject tagged = member(a, "c").orElseThrow();
    assertThat(tagged.getAsJsonObject("Tags").get("role").getAsString()).isEqualTo("db");
  }

  @Test
  void after_leave_the_agent_exits_with_0_and_its_services_are_removed() {
    RunningAgent b = third("leaver");
    b.cli("register", "--name", "short", "--port", "80");
    await().until(() -> !UDP.answer(a, "short.service.consul", Type.A).isEmpty());
    assertThat(b.cli("leave").out()).isEqualTo("the agent has left\n");
    assertThat(b.awaitEnd()).isZero();
    await().until(() -> status(a, "leaver") == LEFT && status(c, "leaver") == LEFT);
    assertThat(a.cli("members").out()).containsPattern("leaver +\\S+ +left");
    await().until(() -> UDP.answer(a, "short.service.consul", Type.A).isEmpty());
  }

  @Test
  @Interop
  void sigterm_leaves_gracefully_too() {
    RunningAgent b = third("terminated");
    b.terminate();
    assertThat(b.awaitEnd()).isZero();
    await().until(() -> status(a, "terminated") == LEFT);
  }

  @Test
  @Interop
  void sigterm_during_the_start_leaves_no_failed_member_behind() throws IOException {
    Path log = directory.resolve("early.log");
    List<String> words = new ArrayList<>(List.of("agent", "--node", "early", "--join", a.gossip()));
    for (String address : List.of("--bind", "--dns", "--http")) {
      words.addAll(List.of(address, "127.0.0.1:0"));
    }
    Process early = PacelineJar.command(words).redirectError(log.toFile()).start();
    await().until(() -> PacelineJar.text(log).contains("listening on"));
    early.destroy();
    assertThat(early.onExit().orTimeout(60, TimeUnit.SECONDS).join().exitValue()).isZero();
    assertThat(PacelineJar.text(log)).doesNotContain("Exception");
    await().until(() -> status(a, "early") == 0 || status(a, "early") == LEFT);
  }

  /** Returns the member's Serf status code, or 0 if the member is unknown. */
  private static int status(RunningAgent agent, String member) {
    return member(agent, member).map(m -> m.get("Status").getAsInt()).orElse(0);
  }

  private static Optional<JsonObject> member(RunningAgent agent, String name) {
    return json(agent.cli("members", "--json")).asList().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(m -> m.get("Name").getAsString().equals(name))
        .findFirst();
  }

  private static JsonArray json(Result result) {
    assertThat(result.exitCode()).as(result.err()).isZero();
    return JsonParser.parseString(result.out()).getAsJsonArray();
  }
}
