package io.paceline.gossip.internal.serf;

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
   * @throws IllegalArgumentException if the key cannot be installed; the keyring is left unchanged
   */
  void install(Bytes key);

  /**
   * Makes an installed key the primary key, which is used for encryption.
   *
   * @throws IllegalArgumentException if the key cannot be made primary; the keyring is left
   *     unchanged
   */
  void use(Bytes key);

  /**
   * Removes a non-primary key.
   *
   * @throws IllegalArgumentException if the key cannot be removed; the keyring is left unchanged
   */
  void remove(Bytes key);

  /** Returns all keys, with the primary key first. The list is never empty. */
  List<Bytes> keys();

  /**
   * Returns the Lamport time of the last requested keyring change, including changes made before a
   * restart, or 0 if there has been none.
   */
  long changeTime();

  /**
   * Records the Lamport time of a keyring change before the change is applied.
   *
   * @throws IllegalArgumentException if the time cannot be recorded
   */
  void changeTime(long lTime);
}
