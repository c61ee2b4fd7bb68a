package io.paceline.gossip.internal.wire;

import org.jspecify.annotations.Nullable;

/**
 * A node's label, encryption and compression settings. To enable encryption in an existing cluster,
 * first add a keyring with both verify flags off, then enable {@code verifyOutgoing}, and finally
 * enable {@code verifyIncoming}. Complete each step on all nodes before starting the next.
 *
 * @param label the cluster's label, or empty if it has none; messages with other labels are
 *     rejected
 * @param keyring the keys, or null to send and accept only unencrypted messages
 * @param compress whether to compress outgoing messages; compressed incoming messages are always
 *     accepted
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
    var _ = Label.of(label); // rejects a label that is too long
  }

  /**
   * Returns the same defaults that Go peers use: no label, no encryption, and compression enabled.
   */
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

  /** Returns the keyring for outgoing messages, or null if they are sent unencrypted. */
  @Nullable Keyring sealingKeys() {
    return verifyOutgoing ? keyring : null;
  }
}
