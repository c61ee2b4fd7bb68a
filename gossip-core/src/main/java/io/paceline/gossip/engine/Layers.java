package io.paceline.gossip.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.Suspicion;
import io.paceline.catalog.Transport;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.UserMessage;
import io.paceline.gossip.replication.CatalogPeer;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.serf.SerfProtocol;
import io.paceline.gossip.swim.PacketBuilder;
import io.paceline.gossip.swim.SwimDelegate;
import io.paceline.gossip.swim.SwimMember;

/**
 * Forwards SWIM's events to the Serf layer, which knows members by their tags, and to the catalog,
 * which knows them as owners of services.
 */
final class Layers implements SwimDelegate {
  /** The type byte of a user message. */
  private static final int USER_BYTES = 1;

  private final EngineCounters tally;
  private final TransportWarnings warnings;

  private SerfProtocol serf;
  private CatalogProtocol catalog;
  private SeedJoiner seeds;

  /** SWIM and the layers above need each other at construction, so call {@link #connect} next. */
  @SuppressWarnings("NullAway.Init")
  Layers(EngineCounters tally, TransportWarnings warnings) {
    this.tally = tally;
    this.warnings = warnings;
  }

  void connect(SerfProtocol serfLayer, CatalogProtocol catalogLayer, SeedJoiner seedJoiner) {
    serf = serfLayer;
    catalog = catalogLayer;
    seeds = seedJoiner;
  }

  @Override
  public Bytes localState(long nowNanos, boolean join) {
    return serf.localState(nowNanos, join);
  }

  @Override
  public void mergeState(long nowNanos, Bytes state, boolean join) {
    serf.mergeState(nowNanos, state, join);
  }

  @Override
  public void fill(long nowNanos, PacketBuilder packet) {
    serf.fill(nowNanos, packet);
    SwimMember to = packet.member();
    if (to != null && catalog.wantsPiggyback(nowNanos)) {
      Bytes changes = catalog.piggyback(nowNanos, to.name(), packet.remaining() - USER_BYTES);
      if (!changes.isEmpty()) {
        packet.offer(new UserMessage(changes));
      }
    }
  }

  /** Excludes the catalog, which broadcasts on its own timers and only to capable members. */
  @Override
  public boolean hasBroadcasts() {
    return serf.hasBroadcasts();
  }

  @Override
  public Bytes ackPayload() {
    return serf.ackPayload();
  }

  @Override
  public void onPingAcked(long nowNanos, SwimMember peer, long rttNanos, Bytes payload) {
    tally.onPingAcked(rttNanos);
    serf.onPingAcked(nowNanos, peer, rttNanos, payload);
  }

  @Override
  public void onJoined(long nowNanos, SwimMember member) {
    serf.onJoined(nowNanos, member);
    catalog.onMemberUp(nowNanos, peer(member));
  }

  @Override
  public void onUpdated(long nowNanos, SwimMember before, SwimMember member) {
    serf.onUpdated(nowNanos, before, member);
    catalog.onMemberUp(nowNanos, peer(member));
  }

  private CatalogPeer peer(SwimMember member) {
    return CatalogPeers.of(member, serf.tags(member.meta()));
  }

  @Override
  public void onSuspicionConfirmed(long nowNanos, SwimMember member) {
    serf.onSuspicionConfirmed(nowNanos, member);
    catalog.onMemberUp(
        nowNanos, CatalogPeers.of(member, serf.tags(member.meta()), Suspicion.CONFIRMED));
  }

  @Override
  public void onDown(long nowNanos, SwimMember member) {
    serf.onDown(nowNanos, member);
    catalog.onMemberDown(nowNanos, member.name());
  }

  @Override
  public void onPurged(long nowNanos, SwimMember member) {
    serf.onPurged(nowNanos, member);
    catalog.onMemberPurged(nowNanos, member.name());
  }

  @Override
  public boolean isRememberedDead(String name) {
    return serf.isRememberedDead(name);
  }

  @Override
  public boolean verifiesMembers(SwimMember peer) {
    return serf.tags(peer.meta()).containsKey(CatalogProtocol.TAG);
  }

  @Override
  public void onNameLost(long nowNanos, PeerAddress winner) {
    serf.onNameLost(nowNanos, winner);
  }

  @Override
  public void onTransportBlocked(long nowNanos, SwimMember member, Transport transport) {
    warnings.warn(nowNanos, member.name(), member.address(), transport);
    if (transport == Transport.TCP) {
      catalog.onTcpBlocked(member.name());
    }
  }

  @Override
  public void onPushPullDone(long nowNanos, PeerAddress peer, boolean join, String error) {
    tally.onPushPullDone(error);
    serf.onPushPullDone(nowNanos, peer, join, error);
    seeds.onPushPullDone(peer, error);
  }
}
