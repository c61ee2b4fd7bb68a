package io.paceline.gossip.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.Transport;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.replication.CatalogOutbox;
import io.paceline.gossip.replication.CatalogPeer;
import io.paceline.gossip.swim.SwimProtocol;

/** Sends the catalog's messages as user messages of the SWIM layer. */
final class CatalogSender implements CatalogOutbox {
  private final SwimProtocol swim;
  private final Outbox out;
  private final TransportWarnings warnings;

  CatalogSender(SwimProtocol swim, Outbox out, TransportWarnings warnings) {
    this.swim = swim;
    this.out = out;
    this.warnings = warnings;
  }

  @Override
  public void send(PeerAddress to, Bytes body) {
    swim.sendUser(to, body);
  }

  @Override
  public void sendReliable(PeerAddress to, Bytes body) {
    swim.sendUserReliable(to, body);
  }

  @Override
  public boolean isTcpBlocked(PeerAddress to) {
    return swim.isTcpBlocked(to);
  }

  @Override
  public void tcpBlockedFrom(long nowNanos, CatalogPeer peer) {
    warnings.warn(nowNanos, peer.name(), swim.local().address(), Transport.TCP);
  }

  @Override
  public void epochChosen(long epoch) {
    out.event(new EngineEvent.EpochChosen(epoch));
  }
}
