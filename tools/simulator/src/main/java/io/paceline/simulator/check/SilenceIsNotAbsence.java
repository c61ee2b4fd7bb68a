package io.paceline.simulator.check;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceView;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a service does not become absent when its last owners are declared dead, if they have
 * been suspect for less than a minute and there is no evidence of a crash (rule F4).
 */
public final class SilenceIsNotAbsence implements Checker {
  private static final Duration UNKNOWN_FOR = Duration.ofMinutes(1);

  private final Simulation simulation;
  private final PerNode<Map<String, Long>> suspectedNanos = new PerNode<>(HashMap::new);

  /** The silent members that the current input has declared dead. */
  private final Set<String> failed = new HashSet<>();

  public SilenceIsNotAbsence(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void onStarted(VirtualNode node) {
    suspectedNanos.forget(node);
  }

  @Override
  public void onMembership(VirtualNode node, SerfMemberEvent event) {
    Member member = event.member();
    if (member.status().isUp() && member.suspect() && !member.crashed()) {
      suspectedNanos.of(node).putIfAbsent(member.name(), node.localNanos());
      return;
    }
    Long sinceNanos = suspectedNanos.of(node).remove(member.name());
    if (event instanceof SerfMemberEvent.Failed
        && sinceNanos != null
        && node.localNanos() - sinceNanos < UNKNOWN_FOR.toNanos()) {
      failed.add(member.name());
    }
  }

  @Override
  public void onCatalogChanged(VirtualNode node, CatalogSnapshot before, CatalogSnapshot after) {
    if (failed.isEmpty()) {
      return;
    }
    for (ServiceView view : before.services()) {
      if (!view.isEmpty()
          && view.entries().stream().allMatch(entry -> failed.contains(entry.node().name()))
          && after.service(view.service()).isAbsent()) {
        throw simulation.broken(node, "denies a service whose owners are only silent: " + view);
      }
    }
  }

  @Override
  public void onSettled(VirtualNode node) {
    failed.clear();
  }
}
