package io.paceline.internal.seeds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.internal.host.OptionNames;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.gossip.internal.node.NodeSettings;
import io.paceline.internal.wiring.PacelineInternals;
import io.paceline.testing.CapturedLog;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the built-in seed providers with real sockets and commands, on 127.0.0.1. */
class BuiltInSeedsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final InetSocketAddress SELF =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final List<Paceline> members = new ArrayList<>();
  @TempDir Path directory;

  @AfterEach
  void stop() {
    members.forEach(Paceline::abort);
  }

  private Paceline start(Paceline.Builder builder) throws IOException {
    Paceline member = builder.bind("127.0.0.1:0").shutdownHook(false).start();
    members.add(member);
    return member;
  }

  private static void awaitSize(Paceline member, int size) {
    await().until(() -> member.gossip().orElseThrow().members().size() == size);
  }

  private static String newKey() {
    byte[] key = new byte[32];
    new SecureRandom().nextBytes(key);
    return Base64.getEncoder().encodeToString(key);
  }

  private String script(String text) throws IOException {
    return "sh " + Files.writeString(directory.resolve("seeds.sh"), text);
  }

  @Test
  void a_list_is_split_at_commas_until_a_command_begins() throws IOException {
    String list = "a,srv:7946,mdns,srv:_g._tcp.b@c:8600,exec:aws Name=x,Values=secret";
    List<String> seeds = List.of(list.split(SeedSyntax.SEPARATOR, -1));
    GossipNode.Builder node = GossipNode.builder("a");
    SeedSyntax.configure(node, seeds);
    GossipConfig config = NodeSettings.of(node).resolve(OptionNames.JAVA).build();
    assertThat(config.join()).containsExactly("a", "srv:7946");
    assertThat(config.seedProviders())
        .extracting(SeedProvider::name)
        .containsExactly("mdns", "srv:_g._tcp.b@c:8600", "exec:aws");
  }

  @Test
  void a_malformed_seed_is_rejected_at_the_start() {
    for (String seed : List.of("srv:", "srv:a..b", "srv:a@", "exec: ", "mdns:x")) {
      assertThatIllegalArgumentException()
          .as(seed)
          .isThrownBy(Paceline.builder().join(seed)::validate);
    }
  }

  @Test
  void the_join_that_http_clients_can_call_runs_no_command() throws IOException {
    Paceline member = start(Paceline.builder());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> member.gossip().orElseThrow().join(List.of("exec:id")));
  }

  @Test
  void srv_records_give_the_ports_also_if_they_need_tcp() throws Exception {
    Paceline dns = start(Paceline.builder().dns(0));
    dns.register("gossip", dns.gossip().orElseThrow().address().getPort());
    String server = "@127.0.0.1:" + dns.dnsAddress().orElseThrow().getPort();
    awaitSize(start(Paceline.builder().join("srv:gossip.service.consul" + server)), 2);

    for (int port = 1; port <= 30; port++) {
      dns.register(ServiceInstance.builder("many").id("many-" + port).port(port).build());
    }
    assertThat(new SrvSeeds("_many._tcp.service.consul" + server).seeds(SELF))
        .contains("127.0.0.1:1", "127.0.0.1:30");
    assertThat(new SrvSeeds("none.service.consul" + server).seeds(SELF)).isEmpty();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs POSIX commands")
  void a_member_joins_the_addresses_that_a_command_prints() throws IOException {
    int port = start(Paceline.builder()).gossip().orElseThrow().address().getPort();
    String command = script("echo no/address $1") + " 127.0.0.1:" + port;
    awaitSize(start(Paceline.builder().join("exec:" + command)), 2);
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs POSIX commands")
  void the_error_of_a_command_has_neither_its_arguments_nor_its_output() throws IOException {
    var failing = new CommandSeeds(script("echo $1; echo $1 >&2; exit 3") + " secret");
    assertThatIOException()
        .isThrownBy(() -> failing.seeds(SELF))
        .withMessage("the command ended with status 3");
    assertThatIOException()
        .isThrownBy(() -> new CommandSeeds("/missing secret").seeds(SELF))
        .withMessageNotContaining("secret");
    assertThatIOException()
        .isThrownBy(() -> new CommandSeeds(script("while :; do echo secret; done")).seeds(SELF))
        .withMessage("the command printed more than 262144 bytes");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs POSIX commands")
  void an_interrupt_kills_the_command() throws Exception {
    Path file = Files.createFile(directory.resolve("pid"));
    var hanging = new CommandSeeds(script("echo $$ >" + file + "; while :; do :; done"));
    Thread caller = new Thread(new FutureTask<>(() -> hanging.seeds(SELF)));
    caller.start();
    await().until(() -> Files.readString(file).endsWith("\n"));
    long pid = Long.parseLong(Files.readString(file).strip());
    caller.interrupt();
    await().until(() -> ProcessHandle.of(pid).isEmpty());
  }

  @Test
  @Interop // needs port 5353, and multicast on Linux's loopback interface
  void clusters_with_different_keys_on_one_link_stay_apart_without_warnings() throws IOException {
    String key = newKey();
    Paceline a = start(Paceline.builder().join("mdns").key(key));
    awaitSize(start(Paceline.builder().join("mdns").key(key)), 2);
    awaitSize(a, 2);
    Paceline other = start(Paceline.builder().join("mdns").key(newKey()));

    assertThat(other.catalog().ready()).succeedsWithin(TIMEOUT);
    await()
        .until(
            () -> a.gossip().orElseThrow().metrics().join().toString().contains("UNDECRYPTABLE"));
    assertThat(other.gossip().orElseThrow().members()).hasSize(1);
    assertThat(a.gossip().orElseThrow().members()).hasSize(2);
    assertThat(log.text()).doesNotContain("malformed stream", "could not join");
  }

  @Test
  @Interop // needs port 5353
  void without_a_key_the_mdns_seed_says_that_it_cannot_find_other_hosts() throws IOException {
    try (Paceline member = Paceline.builder().join("mdns").start()) {
      assertThat(PacelineInternals.runtime(member).gossipNode().problems().join())
          .anyMatch(problem -> problem.matches("seed mdns .* no key .*keyFile.*"));
    }
  }

  @Test
  void beyond_loopback_mdns_needs_a_key_or_a_label() throws IOException {
    Paceline.Builder open =
        Paceline.builder().join("mdns").bind(":0").gossip(gossip -> gossip.allowUnencrypted(true));
    assertThatIllegalArgumentException().isThrownBy(open::validate).withMessageContaining("label");
    open.gossip(gossip -> gossip.cluster("lab")).validate();
  }
}
