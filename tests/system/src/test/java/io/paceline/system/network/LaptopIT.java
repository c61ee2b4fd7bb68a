package io.paceline.system.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.Paceline;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Secrets;
import io.paceline.testing.agent.PacelineJar;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs real processes in the situations that a developer's laptop gets into. */
@Extended
@Tag("faults")
class LaptopIT {
  private static final String SHARED = "10.0.0.1";

  @AutoClose private final IsolatedHost shared = new IsolatedHost();
  @AutoClose private final IsolatedHost router = new IsolatedHost();
  @AutoClose private final IsolatedHost laptop = new IsolatedHost();

  private final Path directory;
  private final Path key;

  LaptopIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
    this.directory = directory;
    key = Secrets.write(directory.resolve("key"), "cg8StVXbQJ0gPvMd9o7yrg==");
  }

  /** Takes its settings from the environment, and keeps printing the result of a lookup. */
  static final class Caller {
    public static void main(String[] args) throws IOException, InterruptedException {
      try (Paceline paceline = Paceline.builder().environment().start()) {
        while (true) {
          try {
            System.out.println("found " + paceline.service("orders").await(Duration.ofSeconds(1)));
            return;
          } catch (TimeoutException e) {
            System.out.println("missing: " + e.getMessage());
          }
        }
      }
    }
  }

  @Test
  void a_caller_behind_nat_is_told_to_connect_through_an_agent_and_that_works() throws IOException {
    shared.connect(router, "outer");
    router.connect(laptop, "inner");
    shared.ip("address add " + SHARED + "/24 dev outer");
    shared.ip("route add default via 10.0.0.254");
    router.ip("address add 10.0.0.2/24 dev outer");
    router.ip("address add 192.168.100.1/24 dev inner");
    laptop.ip("address add 192.168.100.200/24 dev inner");
    laptop.ip("route add default via 192.168.100.1");
    router.check("sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward");
    String iptables = RealProgram.IPTABLES.path().toString();
    router.check("sh", "-c", "\"$0\" -t nat -A POSTROUTING -o outer -j MASQUERADE", iptables);
    ChildProcess agent =
        startAgent(
            shared, "shared", "--key-file=" + key, "--http=:8500", "--http-anonymous=operate");
    registerOrders(shared, 8500);

    ChildProcess member =
        startCaller(
            "member", "PACELINE_JOIN=" + SHARED, "PACELINE_KEY_FILE=" + key, "PACELINE_DNS=8600");
    String advice = "its peers cannot reach; behind NAT, connect through an agent";
    member.awaitOutput("are not known: this member advertises an address that " + advice);
    assertThat(dig(laptop, 8600)).contains("SERVFAIL", advice);

    startCaller("client", "PACELINE_AGENT=" + SHARED + ":8500").awaitOutput("found ");
    assertThat(member.output()).containsOnlyOnce("WARN");
    assertThat(agent.output()).doesNotContain("192.168.100.200");
  }

  @Test
  void a_seed_at_a_breakpoint_is_named_after_the_search_has_ended() throws IOException {
    ChildProcess seed = startAgent(laptop, "seed", "--join=localhost", "--http=8500", "--dns=0");
    registerOrders(laptop, 8500);
    seed.signal("STOP");
    startAgent(laptop, "late", "--join=localhost", "--http=8501", "--dns=8601");
    ChildProcess member = startCaller("member", "PACELINE_JOIN=localhost");
    ChildProcess client = startCaller("client", "PACELINE_AGENT=127.0.0.1:8501");

    String cause = "this member is alone: could not join 127.0.0.1:7946: it does not respond";
    member.awaitOutput("the catalog has no service orders; " + cause);
    client.awaitOutput("the catalog has no service orders; the agent reports: " + cause);
    assertThat(readOrders(laptop, 8501)).isEqualToIgnoringWhitespace("[] 200");
    assertThat(dig(laptop, 8601)).contains("NXDOMAIN");

    seed.signal("CONT");
    member.awaitOutput("found ");
    client.awaitOutput("found ");
  }

  @Test
  void a_working_address_gets_no_warning_and_the_last_of_two_hosts_answers_like_consul()
      throws IOException {
    // As with an IDE beside Compose, the laptop advertises its Wi-Fi, but sends from the bridge.
    shared.connect(laptop, "bridge0");
    shared.ip("address add " + SHARED + "/24 dev bridge0");
    laptop.ip("address add 10.0.0.2/24 dev bridge0");
    laptop.ip("address add 192.168.5.9/32 dev lo");
    shared.ip("route add 192.168.5.9 via 10.0.0.2");
    ChildProcess container = startAgent(shared, "container", "--key-file=" + key);
    ChildProcess ide =
        startAgent(
            laptop, "ide", "--key-file=" + key, "--join=" + SHARED, "--advertise=192.168.5.9");
    registerOrders(laptop, 8500);
    await().atMost(Duration.ofMinutes(1)).until(() -> readOrders(shared, 8500).contains("ide"));

    laptop.ip("link set dev bridge0 down");
    container.await("the failure", () -> dig(shared, 8600).contains("ide has stopped responding"));

    assertThat(readOrders(shared, 8500)).isEqualToIgnoringWhitespace("[] 200");
    assertThat(container.output() + ide.output()).doesNotContain("advertises");
  }

  private ChildProcess startAgent(IsolatedHost host, String name, String... options)
      throws IOException {
    List<String> command = new ArrayList<>(PacelineJar.program());
    command.addAll(List.of("agent", "--node=" + name, "--data-dir=none"));
    command.addAll(List.of(options));
    return host.start(command, directory.resolve(name + ".log")).awaitOutput(name + " is up");
  }

  private ChildProcess startCaller(String name, String... variables) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("env", "JDK_JAVA_OPTIONS=--enable-native-access=ALL-UNNAMED"));
    command.addAll(List.of(variables));
    command.addAll(List.of(IsolatedHost.java(Caller.class)));
    return laptop.start(command, directory.resolve(name + ".log"));
  }

  private static void registerOrders(IsolatedHost host, int port) throws IOException {
    String url = "127.0.0.1:" + port + "/v1/agent/service/register";
    host.check(curl(), "-fsS", "--noproxy", "*", url, "-d", "{\"Name\":\"orders\",\"Port\":80}");
  }

  /** Returns the body and the status. */
  private static String readOrders(IsolatedHost host, int port) throws IOException {
    String url = "127.0.0.1:" + port + "/v1/health/service/orders";
    return host.run(curl(), "-sS", "--noproxy", "*", "-w", " %{http_code}", url);
  }

  private static String curl() {
    return RealProgram.CURL.path().toString();
  }

  private static String dig(IsolatedHost host, int port) throws IOException {
    String dig = RealProgram.DIG.path().toString();
    return host.run(dig, "@127.0.0.1", "-p", Integer.toString(port), "orders.service.consul");
  }
}
