package io.paceline.gossip.internal.wire;

import io.paceline.catalog.Bytes;
import java.util.List;
import java.util.stream.Stream;

/**
 * A cluster's encryption keys, held in memory. The first is the primary key, which always exists
 * and encrypts all messages. Decryption tries each key in order, so keys can be rotated without
 * downtime: install the new key everywhere, make it primary, then remove the old one.
 *
 * <p>Thread-safe. The key list is copy-on-write.
 */
public final class Keyring {
  private volatile List<GossipKey> keys;

  private Keyring(List<GossipKey> keys) {
    this.keys = keys;
  }

  /**
   * Creates a keyring with the first key as primary. Duplicates are ignored.
   *
   * @throws IllegalArgumentException if the list is empty, has too many keys, or contains a key of
   *     invalid length
   */
  public static Keyring of(List<Bytes> keys) {
    if (keys.isEmpty()) {
      throw new IllegalArgumentException("a keyring must have at least one key");
    }
    return new Keyring(ring(keys.stream()));
  }

  /** Returns all keys, with the primary key first. */
  public List<Bytes> keys() {
    return keys.stream().map(GossipKey::bytes).toList();
  }

  public Bytes primary() {
    return keys.getFirst().bytes();
  }

  /**
   * Appends a key if it is not already present.
   *
   * @throws IllegalArgumentException if the key length is invalid or the keyring is full; the
   *     keyring is left unchanged
   */
  public synchronized void add(Bytes key) {
    keys = ring(Stream.concat(keys().stream(), Stream.of(key)));
  }

  /**
   * Makes an installed key the primary key.
   *
   * @throws IllegalArgumentException if the key is not installed; the keyring is left unchanged
   */
  public synchronized void use(Bytes key) {
    if (!keys().contains(key)) {
      throw new IllegalArgumentException("the key is not in the keyring");
    }
    keys = ring(Stream.concat(Stream.of(key), keys().stream()));
  }

  /**
   * Removes a key if it is present.
   *
   * @throws IllegalArgumentException if the key is the primary key; the keyring is left unchanged
   */
  public synchronized void remove(Bytes key) {
    if (key.equals(primary())) {
      throw new IllegalArgumentException("the primary key must not be removed");
    }
    keys = ring(keys().stream().filter(other -> !other.equals(key)));
  }

  /** Returns a snapshot of the keys, with the primary key first. */
  List<GossipKey> snapshot() {
    return keys;
  }

  private static List<GossipKey> ring(Stream<Bytes> keys) {
    List<GossipKey> ring = keys.distinct().map(GossipKey::of).toList();
    if (ring.size() > WireLimits.KEYRING_KEYS) {
      throw new IllegalArgumentException(
          "keyring (" + ring.size() + " keys) must have at most " + WireLimits.KEYRING_KEYS);
    }
    return ring;
  }

  /** Returns a string that shows the number of keys, but never the keys themselves. */
  @Override
  public String toString() {
    return "Keyring[" + keys.size() + " keys]";
  }
}
