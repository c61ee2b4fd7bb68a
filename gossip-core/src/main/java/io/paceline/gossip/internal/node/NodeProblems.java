package io.paceline.gossip.internal.node;

import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.common.internal.memory.HeapUsage;
import io.paceline.gossip.internal.engine.GossipEngine;
import io.paceline.gossip.internal.host.LocalAddress;
import io.paceline.gossip.internal.transport.NettyDriver;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Describes a node's connectivity problems and any limits that it is close to reaching. */
final class NodeProblems {
  /** The maximum number of seeds to report. They usually all fail for the same reason. */
  private static final int MAX_EXAMPLES = 3;

  /** The threshold of the PacelineLimitAlmostReached alert. */
  private static final int ALMOST_FULL_PERCENT = 70;

  private static final List<Map.Entry<Reason, String>> MISMATCHES =
      List.of(
          Map.entry(Reason.UNDECRYPTABLE, "it has another gossip key, or none"),
          Map.entry(Reason.NOT_ENCRYPTED, "it does not encrypt its gossip, or is not a member"),
          Map.entry(Reason.UNEXPECTED_ENCRYPTION, "it has a gossip key, and this member has none"),
          Map.entry(Reason.BAD_LABEL, "it has another cluster name"));

  private NodeProblems() {}

  /** Returns one message for each problem. Call this method on the engine's thread. */
  static List<String> of(
      GossipEngine engine, HeapBudget heap, GossipConfig config, AddressMonitor addresses) {
    List<String> problems = new ArrayList<>();
    new GossipConfigRules(config).confinedSeed().ifPresent(problems::add);
    if (!config.seedProviders().isEmpty()
        || !config.join().stream().allMatch(LocalAddress::isLoopbackSeed)) {
      addresses.problem().ifPresent(problems::add);
    }
    problems.addAll(engine.problems());
    for (HeapUsage usage : heap.usage()) {
      if (usage.utilizationPercent() > ALMOST_FULL_PERCENT) {
        problems.add(
            "%s are at %s %% of their limit (heap share %s)"
                .formatted(contents(usage.share()), usage.utilizationPercent(), usage.share()));
      }
    }
    return List.copyOf(problems);
  }

  /**
   * Returns a warning for each failing seed, and for each kind of configuration mismatch that
   * recently caused this node to reject gossip. Call this method on the engine's thread.
   */
  static List<String> warnings(SeedLogger seeds, NettyDriver driver) {
    List<String> warnings = new ArrayList<>();
    seeds.failures().stream().limit(MAX_EXAMPLES).forEach(warnings::add);
    for (Map.Entry<Reason, String> mismatch : MISMATCHES) {
      driver
          .rejectedSender(mismatch.getKey())
          .map(sender -> "recently rejected gossip from " + sender + ": " + mismatch.getValue())
          .ifPresent(warnings::add);
    }
    return List.copyOf(warnings);
  }

  private static String contents(HeapShare share) {
    return switch (share) {
      case REPLICAS -> "the services of other members";
      case REGISTRATIONS -> "the services of this member";
      case MEMBERS -> "the members";
      case HTTP_CONNECTIONS, DNS_CONNECTIONS -> "the connections of clients";
      default -> "the buffered messages";
    };
  }
}
