package io.paceline.gossip.wire;

import org.jspecify.annotations.Nullable;

/**
 * A node's label, encryption and compression settings. A plain cluster becomes an encrypted one in
 * three steps, each on all nodes before the next: keyring with both checks off, then {@code
 * verifyOutgoing} on, then {@code verifyIncoming} on.
 *
 * @param label the cluster's label, empty for none; other labels are rejected
 * @param keyring the keys, or null to send and accept plain bytes only
 * @param compress whether to compress what is sent; compressed bytes are always accepted
 * @param verifyIncoming with a keyring: whether to reject unencrypted messages
 * @param verifyOutgoing with a keyring: whether to encrypt what is sent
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
