package io.paceline.gossip.internal;

import io.paceline.catalog.Bytes;
import java.util.List;

/**
 * Gossip encryption settings.
 *
 * @param keys AES keys of 16, 24 or 32 bytes, the primary first; without keys, gossip is
 *     unencrypted and any host that reaches the port can join
 * @param verifyIncoming with keys, reject unencrypted messages; if off, any host can still join
 * @param verifyOutgoing with keys, encrypt outgoing messages; if off, they can still be read in
 *     transit
 * @param allowUnencrypted allows gossip on non-loopback addresses without keys or with either check
 *     off
 */
public record GossipSecurity(
    List<Bytes> keys, boolean verifyIncoming, boolean verifyOutgoing, boolean allowUnencrypted) {
  public GossipSecurity {
    keys = List.copyOf(keys);
    keys.forEach(GossipSecurity::requireKey);
  }

  /** Throws {@link IllegalArgumentException} unless the key has a length of AES. */
  public static void requireKey(Bytes key) {
    if (key.size() != 16 && key.size() != 24 && key.size() != 32) {
      throw new IllegalArgumentException(
          "a gossip key must have 16, 24 or 32 bytes, has " + key.size());
    }
  }

  /** Whether a host without the key can read gossip or join. */
  public boolean isOpen(boolean hasKeys) {
    return !hasKeys || !verifyIncoming || !verifyOutgoing;
  }
}
