package io.paceline.gossip.transport;

import io.paceline.gossip.engine.EngineEvent;
import io.paceline.gossip.engine.Outbox;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.swim.StreamId;
import java.util.List;

/** Routes the engine's output to the parts of the driver. Confined to the engine's event loop. */
record LoopOutbox(
    EngineLoop engineLoop,
    PacketSender packets,
    PeerStreams streams,
    SeedResolver resolver,
    Faults faults)
    implements Outbox {
  @Override
  public void packet(PeerAddress to, List<Message> parts, boolean checksum) {
    packets.send(to, parts, checksum);
  }

  @Override
  public void openStream(StreamId stream, PeerAddress to, Message first) {
    streams.open(stream, to, first);
  }

  @Override
  public void reply(StreamId stream, Message message) {
    streams.reply(stream, message);
  }

  @Override
  public void closeStream(StreamId stream) {
    streams.close(stream);
  }

  @Override
  public void event(EngineEvent event) {
    engineLoop.onEvent(event);
  }

  @Override
  public void resolve(String seed) {
    resolver.resolve(
        seed,
        found ->
            engineLoop.submit(
                (engine, nowNanos) ->
                    engine.onResolved(
                        nowNanos,
                        seed,
                        found.addresses(PeerAddress.of(engine.localMember().address())))));
  }

  @Override
  public void fault(String kind, PeerAddress peer, String detail) {
    faults.count(kind, peer, detail);
  }
}
