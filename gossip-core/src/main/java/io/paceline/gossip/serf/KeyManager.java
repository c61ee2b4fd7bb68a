package io.paceline.gossip.serf;

import io.paceline.catalog.Bytes;
import java.util.List;

/**
 * The keyring as operators change it by key queries. Called on the engine's thread; it takes effect
 * for the next packet.
 */
public interface KeyManager {
  /**
   * Adds a key to those that decrypt.
   *
   * @throws IllegalArgumentException if that is not possible; nothing is changed
   */
  void install(Bytes key);

  /**
   * Makes an installed key the primary, which encrypts.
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

  /** All keys, the primary first; never empty. */
  List<Bytes> keys();

  /** The Lamport time of the last requested change, also of an earlier run; 0 if none is known. */
  long changeTime();

  /**
   * Remembers the Lamport time of a change that is about to be made.
   *
   * @throws IllegalArgumentException if that is not possible
   */
  void changeTime(long lTime);
}
