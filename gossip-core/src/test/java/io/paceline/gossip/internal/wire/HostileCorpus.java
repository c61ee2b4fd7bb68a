package io.paceline.gossip.internal.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Malicious input for an unencrypted node, for tests over real sockets. */
public final class HostileCorpus {
  private final ByteMutations mutations;
  private final int perVector;

  /**
   * Creates a corpus from the given random seed.
   *
   * @param perVector the number of corrupted copies to make of each test vector
   */
  public HostileCorpus(long seed, int perVector) {
    this.mutations = new ByteMutations(new Random(seed));
    this.perVector = perVector;
  }

  /** Returns each test vector packet and its payload, plus several corrupted copies of both. */
  public List<byte[]> packets() {
    return damaged(WireVector.packets());
  }

  /** Returns the equivalent of {@link #packets} for streams. */
  public List<byte[]> streams() {
    return damaged(WireVector.streams());
  }

  private List<byte[]> damaged(List<WireVector> vectors) {
    List<byte[]> all = new ArrayList<>();
    for (WireVector vector : vectors) {
      for (byte[] original : List.of(vector.bytes(), vector.inner())) {
        all.add(original);
        for (int i = 0; i < perVector; i++) {
          all.add(mutations.of(original));
        }
      }
    }
    return all;
  }

  /** Returns a decompression bomb: a few kilobytes that expand to the given number of zeros. */
  public static byte[] bomb(int bytes) {
    MsgpackWriter out = new MsgpackWriter();
    new Compression().compress(new byte[bytes], 0, bytes, out);
    return out.toBytes().toByteArray();
  }

  /** Returns a packet filled with as many decompression bombs as will fit. */
  public static byte[] packetOfBombs() {
    byte[] bomb = bomb(WireLimits.DATAGRAM_DECOMPRESSED_BYTES + 1);
    int count = Math.min(WireLimits.COMPOUND_PARTS, 60_000 / bomb.length);
    MsgpackWriter out = new MsgpackWriter();
    out.rawByte(CompoundCodec.TYPE).rawByte(count);
    for (int i = 0; i < count; i++) {
      out.rawByte(bomb.length >>> 8).rawByte(bomb.length);
    }
    for (int i = 0; i < count; i++) {
      out.rawBytes(bomb, 0, bomb.length);
    }
    return out.toBytes().toByteArray();
  }
}
