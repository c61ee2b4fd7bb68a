package io.paceline.gossip.node;

import io.paceline.catalog.Transport;
import io.paceline.gossip.engine.GossipEngine;
import io.paceline.validation.DisplayText;
import java.util.ArrayList;
import java.util.List;

/** Describes what keeps a node from reaching its peers. It runs on the engine's thread. */
public final class NodeProblems {
  /** A firewall or a wrong key usually concerns all peers, so a few examples are enough. */
  private static final int EXAMPLES_MAX = 3;

  private NodeProblems() {}

  /** Returns one message for each problem. A seed matters only while the catalog is not current. */
  public static List<String> of(GossipEngine engine, SeedLog seeds) {
    List<String> problems = new ArrayList<>();
    if (!engine.catalog().freshness().isCurrent()) {
      seeds.failures().stream().limit(EXAMPLES_MAX).forEach(problems::add);
    }
    for (Transport transport : Transport.values()) {
      List<String> peers = engine.blockedPeers(transport);
      if (!peers.isEmpty()) {
        problems.add(
            "%s does not get through between this member and %s; check the firewalls for the gossip port"
                .formatted(transport, examples(peers)));
      }
    }
    return List.copyOf(problems);
  }

  private static String examples(List<String> names) {
    List<String> first = names.stream().limit(EXAMPLES_MAX).map(DisplayText::excerpt).toList();
    int more = names.size() - first.size();
    return String.join(", ", first) + (more == 0 ? "" : " and " + more + " more");
  }
}
