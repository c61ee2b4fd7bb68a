package io.paceline.gossip.engine;

import io.paceline.common.memory.HeapBudget;
import io.paceline.gossip.replication.CatalogPeer;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.replication.PreloadedPeers;
import io.paceline.gossip.serf.PreloadedEntries;
import io.paceline.gossip.serf.SerfProtocol;
import io.paceline.gossip.swim.MemberIndex;
import io.paceline.gossip.swim.MessageSizer;
import io.paceline.gossip.swim.SwimMember;
import io.paceline.gossip.swim.SwimProtocol;
import io.paceline.gossip.swim.WatchRing;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Creates engines that know the members of a converged cluster from their start, without verifying,
 * broadcasting or reporting them. A large simulated cluster starts this way, because individual
 * joins would spread n² updates. Production code does not use it.
 *
 * <p>This class is the only entry point to the {@code preload} methods of the layers. It holds the
 * members in the form that each layer needs. It is immutable, so all engines share one copy, and
 * each pays only for its later changes (ADR 51).
 */
public final class PreloadedMembers {
  private final MemberIndex index;
  private final WatchRing ring;
  private final PreloadedEntries entries;
  private final PreloadedPeers peers;

  /**
   * Creates the shared state from alive members with distinct names. The list may include the
   * engines' own members.
   */
  public PreloadedMembers(List<SwimMember> members) {
    index = MemberIndex.of(members);
    entries = new PreloadedEntries(members);
    List<CatalogPeer> all =
        members.stream()
            .map(member -> CatalogPeer.of(member, entries.tags(member.name())))
            .toList();
    ring =
        WatchRing.of(
            all.stream().filter(peer -> peer.protocol() > 0).map(CatalogPeer::name).toList());
    peers = new PreloadedPeers(all);
  }

  /** Returns an engine without a keyring that has these members once it is started. */
  public LayeredEngine newEngine(
      EngineConfig config, MessageSizer sizer, RandomGenerator random, Outbox out) {
    return new LayeredEngine(config, sizer, random, null, out, new HeapBudget(), this);
  }

  /** Must be called after the start of the catalog, and before that of the other layers. */
  void loadInto(long nowNanos, SwimProtocol swim, SerfProtocol serf, CatalogProtocol catalog) {
    swim.preload(index, ring);
    serf.preload(entries);
    catalog.preload(nowNanos, peers);
  }
}
