package io.paceline.gossip.serf;

import io.paceline.catalog.Bytes;
import java.util.List;

/**
 * The keyring operations used by key queries. The methods are called on the engine's thread, and a
 * change takes effect with the next packet.
 */
public interface KeyManager {
  /**
   * Adds a decryption key.
   *
   * @throws IllegalArgumentException if that is not possible; nothing is changed
   */
  void install(Bytes key);

  /**
   * Makes an installed key the primary key, which is used for encryption.
   *
   * @throws IllegalArgumentException if that is not possible; nothing is changed
   */
  void use(Bytes key);

  /**
   * Removes a key that is not the primary.
   *
   * @throws IllegalArgumentException if that is not possible; nothing is changed
   */
  void remove(Bytes key);

  /** Returns all keys, with the primary key first. The list is never empty. */
  List<Bytes> keys();

  /**
   * Returns the Lamport time of the last requested change, even if an earlier run made it. Returns
   * 0 if there has been none.
   */
  long changeTime();

  /**
   * Remembers the Lamport time of a change that is about to be made.
   *
   * @throws IllegalArgumentException if that is not possible
   */
  void changeTime(long lTime);
}
