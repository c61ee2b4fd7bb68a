package io.paceline.sidecar.options;

import static io.paceline.sidecar.options.OptionValues.ifGiven;
import static io.paceline.sidecar.options.OptionValues.localAddress;
import static io.paceline.sidecar.options.OptionValues.naming;
import static io.paceline.sidecar.options.OptionValues.toMap;

import io.paceline.Paceline;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipTuning;
import io.paceline.gossip.host.LocalAddress;
import io.paceline.seeds.SeedSyntax;
import io.paceline.sidecar.options.OptionValues.Pair;
import io.paceline.sidecar.options.OptionValues.Time;
import io.paceline.sidecar.options.OptionValues.TrueOrFalse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The member: its name, its addresses and its seeds, and whether a signal makes it leave. */
public final class ClusterOptions {
  @Option(
      names = "--node",
      paramLabel = "NAME",
      description = "name of this agent; unique in the cluster (default: the host name)")
  private @Nullable String node;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS[:PORT]",
      description = {
        "address for gossip, over UDP and TCP (default: ${DEFAULT-VALUE})",
        "If the address is an interface, a block or all addresses, the agent follows the"
            + " address changes of its host. Any address other than loopback requires --key-file"
            + " or --allow-unencrypted."
      })
  private String bind = "127.0.0.1:" + GossipConfig.DEFAULT_PORT;

  @Option(
      names = "--advertise",
      paramLabel = "ADDRESS[:PORT]",
      description = {
        "gossip address that peers connect to (default: the address of --bind)",
        "If --bind names all addresses, the default is the private address of this host."
            + " The agent logs a peer whose packets come from another address than the"
            + " advertised one, and warns if peers cannot reach its own."
      })
  private @Nullable String advertise;

  @Option(
      names = "--join",
      paramLabel = "SEED",
      split = SeedSyntax.SEPARATOR,
      description = {
        "where to find members: HOST[:PORT], srv:NAME, mdns or exec:COMMAND",
        "The agent resolves each seed again every 15 seconds, and less often in a large"
            + " cluster. It connects to every address that does not belong to an alive member."
      })
  private List<String> seeds = List.of();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = {
        "label that keeps clusters on one network apart",
        "The agent ignores members that have another label or none. This is the label of"
            + " memberlist; the agents of Serf and Consul have none."
      })
  private @Nullable String label;

  @Option(
      names = "--profile",
      paramLabel = "lan|wan|local",
      description = {
        "timing of gossip and failure detection (default: ${DEFAULT-VALUE})",
        "All members of a cluster must use the same profile."
      })
  private String profile = "lan";

  @Option(
      names = "--tag",
      paramLabel = "KEY=VALUE",
      converter = Pair.class,
      description = {
        "tag of this member, which all members can read",
        "All tags together may have 512 bytes."
      })
  private List<Map.Entry<String, String>> tags = List.of();

  @Option(
      names = "--dc",
      paramLabel = "NAME",
      description = {
        "name of this agent's datacenter (default: ${DEFAULT-VALUE})",
        "It must be one DNS label."
      })
  private String datacenter = Paceline.DEFAULT_DATACENTER;

  @Option(
      names = "--skip-leave-on-interrupt",
      paramLabel = "true|false",
      arity = "1",
      converter = TrueOrFalse.class,
      description = {
        "on SIGINT or SIGTERM, stop without leaving the cluster (default: ${DEFAULT-VALUE})",
        "The agent does not leave Consul either. If it restarts quickly, its services"
            + " stay in the catalog."
      })
  private boolean skipLeaveOnInterrupt = false;

  @Option(
      names = "--leave-on-terminate",
      paramLabel = "true|false",
      arity = "1",
      converter = TrueOrFalse.class,
      description = {
        "whether SIGTERM makes the agent leave the cluster (default: the same as SIGINT)",
        "For SIGTERM, this overrides --skip-leave-on-interrupt."
      })
  private @Nullable Boolean leaveOnTerminate;

  @Option(
      names = "--restart-grace",
      paramLabel = "TIME",
      converter = Time.class,
      description = {
        "how long peers wait for an agent that stops without leaving (default: 0s)",
        "The agent announces this time when it stops, and its peers declare it dead that"
            + " much later. It must be '0s', or from '1s' to '1m'."
      })
  private Duration restartGrace = Duration.ZERO;

  @Option(
      names = "--reconnect-timeout",
      paramLabel = "TIME",
      converter = Time.class,
      description = {
        "how long the agent remembers members that have failed or left (default: 24h)",
        "For a failed member of Consul's LAN pool, the default is three days."
            + " An agent that is cut off for longer forgets its peers, and then answers that"
            + " their services do not exist."
      })
  private @Nullable Duration reconnectTimeout;

  public String node() {
    return node != null
        ? node
        : LocalAddress.hostName()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "could not resolve this host's name; name the agent with --node"));
  }

  public boolean hasSeeds() {
    return !seeds.isEmpty();
  }

  public boolean leavesOnInterrupt() {
    return !skipLeaveOnInterrupt;
  }

  public boolean leavesOnTerminate() {
    return leaveOnTerminate == null ? leavesOnInterrupt() : leaveOnTerminate;
  }

  /** What the agent announces when it stops without leaving. */
  public Optional<Duration> restartGrace() {
    if (restartGrace.isZero()) {
      return Optional.empty();
    }
    if (restartGrace.toSeconds() < 1 || restartGrace.toSeconds() > 60) {
      throw new IllegalArgumentException("--restart-grace must be 0s, or from 1s to 1m");
    }
    return Optional.of(Duration.ofSeconds(restartGrace.toSeconds()));
  }

  InetSocketAddress bind() throws IOException {
    return localAddress("--bind", bind, GossipConfig.DEFAULT_PORT);
  }

  String datacenter() {
    if (!datacenter.matches("[A-Za-z0-9_-]{1,63}")) {
      throw new IllegalArgumentException(
          "datacenter (\"" + datacenter + "\") must be 1 to 63 letters, digits, '-' or '_'");
    }
    return datacenter;
  }

  /** A builder with everything but {@link #bind}. */
  GossipConfig.Builder gossip() throws IOException {
    GossipTuning.Builder tuning =
        switch (profile) {
          case "lan" -> GossipTuning.lan();
          case "wan" -> GossipTuning.wan();
          case "local" -> GossipTuning.local();
          default ->
              throw new IllegalArgumentException(
                  "--profile must be lan, wan or local, not \"" + profile + "\"");
        };
    ifGiven(reconnectTimeout, tuning::reconnectTimeout);
    GossipConfig.Builder gossip = GossipConfig.builder(node()).tuning(tuning.build());
    naming("--join", () -> SeedSyntax.configure(gossip, seeds, List.of()));
    gossip.agent(true).tags(tags());
    ifGiven(label, gossip::label);
    // The agent follows the interface or block of --bind, else that of --advertise.
    if (advertise != null) {
      gossip.advertise(localAddress("--advertise", advertise, 0)); // 0: the port of --bind
      LocalAddress.network(advertise).ifPresent(gossip::network);
    }
    LocalAddress.network(bind).ifPresent(gossip::network);
    return gossip;
  }

  private Map<String, String> tags() {
    Map<String, String> all = toMap("--tag", tags);
    String tagged = all.put("dc", datacenter());
    if (tagged != null && !tagged.equals(datacenter)) {
      throw new IllegalArgumentException(
          "tag dc="
              + tagged
              + " contradicts the datacenter ("
              + datacenter
              + "); set the datacenter with --dc only");
    }
    return all;
  }
}
