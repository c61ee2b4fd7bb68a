package io.paceline.sidecar.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.dns.MdnsConfig;
import io.paceline.gossip.cluster.Encryption;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.internal.settings.ConsulRole;
import io.paceline.internal.settings.PacelineConfig;
import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.Settings;
import io.paceline.internal.settings.ValueType;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Promise;
import io.paceline.testing.Unresolvable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class AgentOptionsTest {

  /**
   * The option descriptions repeat defaults that are defined in the libraries, so check that the
   * two agree.
   */
  @Test
  void setting_an_option_to_its_documented_default_changes_nothing() throws IOException {
    List<String> given =
        Settings.all().stream()
            .filter(one -> one.defaultText().matches("(?!off)\\S+"))
            // Skip this setting, because the library only stores it when it is set explicitly.
            .filter(one -> !one.equals(Settings.RECONNECT_TIMEOUT))
            .map(one -> one.flag() + " " + one.defaultText())
            .toList();
    assertThat(given).contains("--consul-max-stale 30s", "--encryption require");
    assertThat(settings(String.join(" ", given))).isEqualTo(settings(""));
  }

  private static List<Object> settings(String flags) throws IOException {
    PacelineConfig member = Agents.member("--node a --consul c " + flags);
    GossipConfig gossip = member.gossip().orElseThrow();
    ConsulRole consul = member.consul().orElseThrow();
    return List.of(
        gossip.swim(),
        gossip.encryption(),
        gossip.tags(),
        member.dns(),
        consul.servers().settings(),
        consul.source(),
        consul.register());
  }

  @Test
  void every_setting_is_a_flag_a_variable_and_a_key_of_the_file(@TempDir Path directory)
      throws IOException {
    for (Setting<?> setting : Settings.all()) {
      boolean isSwitch = setting.type().shape() == ValueType.Shape.SWITCH;
      Path file = Files.writeString(directory.resolve("file"), setting.name() + ": true");
      String line = "\n" + setting.name() + ": ";
      assertThat(given(Map.of(), setting.flag() + (isSwitch ? "" : "=true"))).contains(line);
      assertThat(given(Map.of(setting.variable(), "true"))).contains(line);
      assertThat(given(Map.of(), "--config=" + file)).contains(line);
    }
  }

  private static String given(Map<String, String> environment, String... words) {
    CommandSpec command = CommandSpec.create();
    AgentSettings.all().forEach(setting -> command.addOption(OptionSources.flag(setting)));
    new CommandLine(command).parseArgs(words);
    return new OptionSources(command, environment).yaml("n");
  }

  @Test
  @Promise("T1")
  void defaults_are_loopback_and_the_known_ports() throws IOException {
    AgentOptions options = Agents.options("");
    GossipConfig config = options.member().gossip().orElseThrow();
    assertThat(PeerAddress.of(config.bind())).hasToString("127.0.0.1:7946");
    assertThat(PeerAddress.of(options.httpAddress())).hasToString("127.0.0.1:8500");
    assertThat(config.swim()).isEqualTo(GossipConfig.lan("n").build().swim());
    assertThat(config.tags()).containsExactly(Map.entry("dc", "dc1"));
    assertThat(config.node()).isNotEmpty();
    assertThat(config.dataDir()).isEmpty();
    assertThat(config.encryption()).isEqualTo(Encryption.REQUIRE);
    assertThat(config.allow()).isEmpty();
    assertThat(config.cluster()).isEmpty();
  }

  @Test
  @Promise("D2")
  void multicast_dns_is_off_until_it_is_asked_for() throws IOException {
    assertThat(Agents.options("").member().mdns()).isEmpty();
    MdnsConfig mdns =
        Agents.options("--mdns 192.168.1.5,fd00::5 --mdns-publish a,b --mdns-browse _ipp._tcp")
            .member()
            .mdns()
            .orElseThrow();
    assertThat(mdns.publish()).containsExactly("a", "b");
    assertThat(mdns.links())
        .containsExactly(InetAddress.getByName("192.168.1.5"), InetAddress.getByName("fd00::5"));
    assertThat(mdns.browse()).containsExactly("_ipp._tcp");
  }

  @Test
  @Promise("D1")
  void tokens_hide_metadata_from_unicast_dns_but_not_from_multicast_dns() throws IOException {
    PacelineConfig member =
        Agents.member("--node a --mdns 127.0.0.1 --mdns-publish web --http-tokens tokens");
    assertThat(member.dns().orElseThrow().txtKeys()).isEmpty();
    assertThat(member.mdns().orElseThrow().txtKeys()).containsExactly("*");
  }

  @Test
  void every_option_is_applied() throws IOException {
    GossipConfig config =
        config(
            "--node n --bind [::1]:1 --advertise 10.0.0.1:2 --join a,b:3 --join c --profile wan"
                + " --probe-interval 250ms --suspicion-timeout 1m"
                + " --tag role=x --dc east --data-dir d"
                + " --allow-unencrypted --encryption accept"
                + " --allow 10.0.0.0/8,::1 --allow 127.0.0.0/8 --cluster blue");
    assertThat(config.node()).isEqualTo("n");
    assertThat(PeerAddress.of(config.bind())).hasToString("[::1]:1");
    assertThat(config.advertise())
        .map(PeerAddress::of)
        .map(PeerAddress::toString)
        .contains("10.0.0.1:2");
    assertThat(config.join()).containsExactly("a", "b:3", "c");
    assertThat(config.tags()).containsEntry("role", "x").containsEntry("dc", "east");
    assertThat(config.swim()).isEqualTo(SwimConfig.wideArea());
    assertThat(config.tuning().probeInterval()).contains(Duration.ofMillis(250));
    assertThat(config.tuning().suspicionTimeout()).contains(Duration.ofMinutes(1));
    assertThat(config.dataDir()).isPresent();
    assertThat(config.allowUnencrypted()).isTrue();
    assertThat(config.encryption()).isEqualTo(Encryption.ACCEPT);
    assertThat(config.allow()).hasToString("[10.0.0.0/8, ::1/128, 127.0.0.0/8]");
    assertThat(config.cluster()).contains("blue");
  }

  @Test
  void bind_and_advertise_take_a_block_or_an_interface_of_this_host() throws Exception {
    String loopback = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress()).getName();
    GossipConfig config = config("--bind 127.0.0.0/8:1 --advertise " + loopback + ":2");
    assertThat(config.bind().getAddress().isLoopbackAddress()).isTrue();
    assertThat(config.advertise())
        .map(PeerAddress::of)
        .map(PeerAddress::toString)
        .contains("127.0.0.1:2");
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1,      127.0.0.1",
    "127.0.0.1:%d,   127.0.0.1",
    "::1,            0:0:0:0:0:0:0:1",
    "[::1]:%d,       0:0:0:0:0:0:0:1",
    "localhost:%d,   127.0.0.1",
    "127.0.0.0/8,    127.0.0.1",
    "127.0.0.0/8:%d, 127.0.0.1",
  })
  void every_option_that_takes_an_address_takes_all_forms(String text, String ip)
      throws IOException {
    AgentOptions options =
        Agents.options(
            "--bind %s --dns %s --http %s --advertise %s"
                .formatted(
                    text.replace("%d", "7946"),
                    text.replace("%d", "8600"),
                    text.replace("%d", "8500"),
                    text.replace("%d", "7946")));
    GossipConfig config = options.member().gossip().orElseThrow();
    assertThat(config.bind()).isEqualTo(new InetSocketAddress(ip, 7946));
    assertThat(options.member().dns().orElseThrow().bind())
        .isEqualTo(new InetSocketAddress(ip, 8600));
    assertThat(options.httpAddress()).isEqualTo(new InetSocketAddress(ip, 8500));
    assertThat(config.advertise().orElseThrow().getAddress()).isEqualTo(config.bind().getAddress());
  }

  /** This error can be temporary, for example until an interface comes up. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--bind " + Unresolvable.HOST,
        "--http " + Unresolvable.HOST + ":1",
        "--dns " + Unresolvable.HOST
      })
  void a_missing_address_is_not_a_usage_error(String line) {
    assertThat(Agents.error(3, line))
        .contains(line.split(" ")[0] + ": ", "not an address, interface or name");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --bind 127.0.0.256          | --bind: address "127.0.0.256" cannot be used
          --bind [::1/64]:1           | must not have bits set after its prefix
          --advertise 10.0.0.1:x      | --advertise: address "10.0.0.1:x" cannot be used
          --dns 127.0.0.1:70000       | --dns: address "127.0.0.1:70000" cannot be used
          --http 85000                | its port must be a number up to 65535
          --join a:x                  | --join: address "a:x" cannot be used
          --tag zork                  | --tag must be KEY=VALUE
          --tag =x                    | --tag must be KEY=VALUE
          --tag a=1 --tag a=2         | given twice
          --tag dc=other              | contradicts the datacenter
          --profile zork              | --profile must be lan, wan or local
          --probe-interval 10ms       | (10 ms) must be 100 ms to 5 s
          --suspicion-timeout 1h      | (1 h) must be 1 s to 5 min
          --dc a.b                    | datacenter
          --allow 10.0.0.1/8          | --allow 10.0.0.1/8 must not have bits set
          --allow zork                | --allow "zork" must be a block
          --encryption maybe          | --encryption must be accept, send or require
          --log-level loud            | --log-level must be trace, debug
          --log-format xml            | --log-format must be text or json
          --http-cert-file c               | must be given together
          --zork 1                    | unknown option "--zork"
          zork                        | unknown argument "zork"
          --node                      | '--node'
          --node --bind               | '--node'
          --node a --node b           | only once
          --mdns-publish web          | needs --mdns
          --mdns 10.0.0.1 --mdns-publish w*b | must have * at its end only
          --mdns 127.0.0.1            | give --mdns-publish or --mdns-browse
          --mdns 127.0.0.1 --mdns-publish _cart._tcp | must be a service name
          --mdns 127.0.0.1:5353       | --mdns takes no port
          --mdns 10.0.0.1 --mdns-browse ipp | mDNS type (ipp) must be _NAME._tcp
          """)
  @Promise("G8")
  void usage_errors_name_the_option_and_the_value(String line, String reason) {
    assertThat(Agents.error(2, line)).contains(reason);
  }

  private static GossipConfig config(String line) throws IOException {
    return Agents.member(line).gossip().orElseThrow();
  }

  @Test
  void peers_wait_by_default_for_an_agent_whose_supervisor_signals_a_restart() {
    String unit = "--skip-leave-on-interrupt true --leave-on-terminate true";
    assertThat(Agents.options(unit).restartGrace()).contains(Duration.ofSeconds(30));
    assertThat(Agents.options(unit + " --restart-grace 0s").restartGrace()).isEmpty();
    assertThat(Agents.options("--skip-leave-on-interrupt true").restartGrace()).isEmpty();
  }

  @Test
  void a_bare_port_keeps_the_default_address() throws IOException {
    AgentOptions options = Agents.options("--bind 1 --dns 2 --http 3 --metrics 4");
    PacelineConfig member = options.member();
    assertThat(
            List.of(
                member.gossip().orElseThrow().bind(),
                member.dns().orElseThrow().bind(),
                options.httpAddress(),
                options.metricsAddress().orElseThrow()))
        .map(address -> PeerAddress.of(address).toString())
        .containsExactly("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3", "127.0.0.1:4");
  }

  @ParameterizedTest
  @CsvSource({"'', 7946, true", "--bind 7947, 7947, false"})
  void with_a_key_gossip_binds_all_addresses_as_in_the_library(
      String flags, int port, boolean anyPort, @TempDir Path directory) throws IOException {
    Path key = Files.createTempFile(directory, "key", "");
    Files.writeString(key, "A".repeat(32));
    AgentOptions options = Agents.flags(flags.isEmpty() ? new String[0] : flags.split(" "));
    options.read(Map.of("PACELINE_KEY_FILE", key.toString(), "PACELINE_JOIN", "10.0.0.1"));

    InetSocketAddress bind = options.member().gossip().orElseThrow().bind();
    assertThat(bind.getAddress().isAnyLocalAddress()).isTrue();
    assertThat(bind.getPort()).isEqualTo(port);
    assertThat(options.member().gossip().orElseThrow().anyPort()).isEqualTo(anyPort);
  }

  @Test
  void the_remedy_for_a_remote_seed_names_only_the_agents_options() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Agents.start("a", "--join 192.0.2.1"))
        .withMessageContainingAll("set --key-file to", "set PACELINE_BIND to")
        .withMessageNotContainingAny("builder", "keyFile");
  }

  @ParameterizedTest
  @CsvSource({
    "--join localhost, true",
    "--join 127.0.0.1:7947 --join [::1], true",
    "--join localhost --http 8500, false",
    "--join localhost --join 10.0.0.1, false",
    "--join localhost.example.net, false",
    "'', false"
  })
  void only_default_ports_in_a_single_host_cluster_fall_back_to_free_ports(
      String flags, boolean moves) {
    assertThat(Agents.options(flags).httpPortCount() > 1).isEqualTo(moves);
  }
}
