package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceEntry;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.testing.FuzzRules;
import io.paceline.wan.engine.WanMessage.Update;
import java.time.Duration;

/**
 * Fuzz target for WAN message decoding, the engine's message handling, and the decoding of imported
 * entries.
 */
public final class WanFuzz {
  private WanFuzz() {}

  public static void fuzzerTestOneInput(byte[] in) {
    Bytes body = Bytes.copyOf(in);
    WanMessage message = FuzzRules.decode(in.length, () -> WanCodec.decode(body));
    if (message != null) {
      FuzzRules.same(message, FuzzRules.decodeOwn(() -> WanCodec.decode(WanCodec.encode(message))));
      GatewayFixture gateway = new GatewayFixture();
      GatewayFixture.Peer peer = gateway.linkToWest();
      if (message instanceof Update update) {
        peer.update(GatewayFixture.WEB, update.more(), update.entries());
        peer.update(GatewayFixture.DIRECTORY, update.more(), update.entries());
      }
      peer.deliver(message);
      gateway.accept(false).deliver(message);
      gateway.advance(Duration.ofSeconds(1));
    }
    ServiceEntry entry = FuzzRules.decode(in.length, () -> entry(body));
    if (entry != null) {
      FuzzRules.same(
          entry.instance(), FuzzRules.decodeOwn(() -> entry(EntryCodec.encode(entry))).instance());
    }
  }

  private static ServiceEntry entry(Bytes value) throws WireFormatException {
    return EntryCodec.decode(GatewayFixture.WEB, "node\nid", value);
  }
}
