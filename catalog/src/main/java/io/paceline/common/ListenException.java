package io.paceline.common;

import java.net.BindException;

/**
 * Thrown when a server cannot bind to its address. The message identifies the server, explains the
 * cause and suggests a fix.
 */
public final class ListenException extends BindException {
  private static final long serialVersionUID = 1L;

  /** The protocol served on a port. */
  public enum Protocol {
    /** The gossip port. */
    GOSSIP,
    /** The DNS port. */
    DNS,
    /** The HTTP port. */
    HTTP,
    /** The agent's port for metrics and probes. */
    METRICS
  }

  private final Protocol protocol;

  /** Creates an exception for the server of the given protocol. */
  public ListenException(Protocol protocol, String message, Throwable cause) {
    super(message);
    this.protocol = protocol;
    initCause(cause);
  }

  /** Returns the protocol of the server that failed to bind. */
  public Protocol protocol() {
    return protocol;
  }
}
