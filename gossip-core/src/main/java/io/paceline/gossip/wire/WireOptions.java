package io.paceline.gossip.wire;

import org.jspecify.annotations.Nullable;

/**
 * A node's label, encryption and compression settings. To encrypt an unencrypted cluster, complete
 * each of these steps on all nodes before the next: add a keyring with both checks off, then turn
 * {@code verifyOutgoing} on, then turn {@code verifyIncoming} on.
 *
 * @param label the cluster's label, or empty if it has none; messages with other labels are
 *     rejected
 * @param keyring the keys, or null to send and accept plain bytes only
 * @param compress whether to compress what is sent; compressed bytes are always accepted
 * @param verifyIncoming whether to reject unencrypted messages; ignored without a keyring
 * @param verifyOutgoing whether to encrypt outgoing messages; ignored without a keyring
 */
public record WireOptions(
    String label,
    @Nullable Keyring keyring,
    boolean compress,
    boolean verifyIncoming,
    boolean verifyOutgoing) {
  public WireOptions {
    Label unused = Label.of(label); // rejects a label that is too long
  }

  /** Returns the defaults of the Go peers: no label, no encryption, and compression on. */
  public static WireOptions plain() {
    return new WireOptions("", null, true, true, true);
  }

  public WireOptions withLabel(String label) {
    return new WireOptions(label, keyring, compress, verifyIncoming, verifyOutgoing);
  }

  public WireOptions withKeyring(@Nullable Keyring keyring) {
    return new WireOptions(label, keyring, compress, verifyIncoming, verifyOutgoing);
  }

  public WireOptions withCompress(boolean compress) {
    return new WireOptions(label, keyring, compress, verifyIncoming, verifyOutgoing);
  }

  public WireOptions withVerify(boolean incoming, boolean outgoing) {
    return new WireOptions(label, keyring, compress, incoming, outgoing);
  }

  /** Returns the keys to encrypt with, or null if nothing is to be encrypted. */
  @Nullable Keyring sealingKeys() {
    return verifyOutgoing ? keyring : null;
  }
}
