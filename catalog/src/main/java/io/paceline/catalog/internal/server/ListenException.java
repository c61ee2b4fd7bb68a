package io.paceline.catalog.internal.server;

import io.paceline.catalog.Transport;
import io.paceline.common.internal.net.SocketErrors;
import io.paceline.common.internal.validation.DisplayText;
import java.net.BindException;
import java.net.InetSocketAddress;

/**
 * Thrown when a server cannot bind to its address. The message identifies the server, explains the
 * cause and suggests a fix.
 */
public final class ListenException extends BindException {
  private static final long serialVersionUID = 1L;
  private static final int UNPRIVILEGED_PORT_MIN = 1024;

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

  /** Creates an exception for a failure to bind to the given address, which must be resolved. */
  public ListenException(
      Protocol protocol, Transport transport, InetSocketAddress address, Throwable cause) {
    super(
        "could not listen for %s on %s (%s): %s"
            .formatted(
                switch (protocol) {
                  case GOSSIP -> "gossip";
                  case METRICS -> "metrics";
                  default -> protocol;
                },
                DisplayText.of(address),
                transport,
                explanation(cause, address)));
    this.protocol = protocol;
    initCause(cause);
  }

  /** Returns the protocol of the server that failed to bind. */
  public Protocol protocol() {
    return protocol;
  }

  private static String explanation(Throwable cause, InetSocketAddress address) {
    if (SocketErrors.isInUse(cause)) {
      return "the port is in use; stop the process that uses it, or choose another port";
    }
    if (SocketErrors.isUnavailable(address.getAddress())) {
      return "this host does not have that address; choose another address";
    }
    String reason = SocketErrors.describe(cause);
    if (address.getPort() > 0 && address.getPort() < UNPRIVILEGED_PORT_MIN) {
      return reason
          + "; ports below 1024 are privileged; grant CAP_NET_BIND_SERVICE, or choose a higher port";
    }
    return reason + "; choose another address";
  }
}
