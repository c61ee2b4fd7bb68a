package io.paceline.gossip.internal.wire;

import io.paceline.catalog.Bytes;
import io.paceline.testing.FuzzRules;

/** Fuzz target that feeds its input to both the LZW decoder and the encoder. */
public final class LzwFuzz {
  private static final int LIMIT = WireLimits.DATAGRAM_DECOMPRESSED_BYTES;

  private LzwFuzz() {}

  public static void fuzzerTestOneInput(byte[] in) {
    Lzw.Decoder decoder = new Lzw.Decoder();
    byte[] plain =
        FuzzRules.decode((long) in.length + LIMIT, () -> decoder.decode(in, 0, in.length, LIMIT));
    if (plain != null) {
      assertBack(decoder, plain);
    }
    assertBack(decoder, in);
  }

  private static void assertBack(Lzw.Decoder decoder, byte[] plain) {
    byte[] packed = new Lzw.Encoder().encode(plain, 0, plain.length);
    byte[] back = FuzzRules.decodeOwn(() -> decoder.decode(packed, 0, packed.length, plain.length));
    FuzzRules.same(Bytes.wrap(plain), Bytes.wrap(back));
  }
}
