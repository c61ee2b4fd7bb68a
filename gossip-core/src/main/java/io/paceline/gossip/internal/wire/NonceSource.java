package io.paceline.gossip.internal.wire;

import java.security.SecureRandom;

/**
 * Supplies AES-GCM nonces. A nonce must never be reused with the same key, because that would
 * reveal the key's authentication secret. Tests inject fixed nonces.
 */
@FunctionalInterface
public interface NonceSource {
  void fill(byte[] nonce);

  /**
   * Returns a source of random nonces. Random nonces are safe for up to 2^32 encryptions with the
   * same key (NIST SP 800-38D, 8.3).
   */
  static NonceSource secure() {
    return new SecureRandom()::nextBytes;
  }
}
