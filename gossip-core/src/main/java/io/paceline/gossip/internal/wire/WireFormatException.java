package io.paceline.gossip.internal.wire;

/**
 * Thrown when received bytes violate the protocol. It always indicates a sender error and leaves
 * the receiver's state unchanged. The exception has no stack trace, because remote peers control
 * how often it is thrown. Its message never includes received bytes.
 */
public final class WireFormatException extends Exception {
  private static final long serialVersionUID = 1;

  private final Reason reason;

  public WireFormatException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  /** Returns the error category, which is used to count errors by type. */
  public Reason reason() {
    return reason;
  }

  public enum Reason {
    /** The input ends unexpectedly. */
    TRUNCATED,
    /** A datagram, compound part or envelope is empty. */
    EMPTY,
    /**
     * The input is not msgpack, has an unexpected type, or contains a number that does not fit its
     * field.
     */
    MALFORMED,
    /** The message is well-formed, but has an invalid name, address, metadata or version vector. */
    INVALID_VALUE,
    /** A type byte is unknown, or is not valid in this position. */
    UNKNOWN_TYPE,
    /** Wrappers or msgpack values are nested too deeply. */
    TOO_DEEP,
    /** The input has more bytes, parts or entries than {@link WireLimits} allows. */
    TOO_LARGE,
    /** The CRC does not match. */
    BAD_CHECKSUM,
    /** The label is missing or does not match ours. */
    BAD_LABEL,
    /** The compressed data is corrupt. */
    BAD_COMPRESSION,
    /** No key in the keyring decrypts the message, or the encrypted block is malformed. */
    UNDECRYPTABLE,
    /** The message is unencrypted, but this node requires encryption. */
    NOT_ENCRYPTED,
    /** The message is encrypted, but this node has no keyring. */
    UNEXPECTED_ENCRYPTION;

    /** Says what an operator can do about a host that sends such input. */
    public String remedy() {
      return switch (this) {
        case UNDECRYPTABLE, NOT_ENCRYPTED, UNEXPECTED_ENCRYPTION ->
            "if it belongs to this cluster, give both the same gossip key";
        case BAD_LABEL -> "if it belongs to this cluster, give both the same cluster name";
        case TOO_LARGE -> "if it belongs to this cluster, check the documented limits";
        default -> "find out which program sends this, and keep it away from the gossip port";
      };
    }
  }
}
