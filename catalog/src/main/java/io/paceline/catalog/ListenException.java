package io.paceline.catalog;

import java.net.BindException;
import java.net.InetSocketAddress;

/**
 * Thrown if a server cannot bind its address. The message names the server and the cause, and
 * suggests a remedy.
 */
public final class ListenException extends BindException {
  private static final long serialVersionUID = 1L;
  private static final int UNPRIVILEGED_PORT_MIN = 1024;

  /** The protocol of a server. */
  public enum Protocol {
    /** The gossip port. */
    GOSSIP,
    /** The DNS port. */
    DNS,
    /** The HTTP port. */
    HTTP,
    /** The port for other datacenters. */
    WAN,
    /** The port of DNS over TLS. */
    DNS_OVER_TLS,
    /** The agent's port for metrics and probes. */
    METRICS
  }

  private final Protocol protocol;

  /** Creates an exception that explains why binding a resolved address has failed. */
  public ListenException(
      Protocol protocol, Transport transport, InetSocketAddress address, Throwable cause) {
    super(
        "could not listen for %s on %s (%s): %s"
            .formatted(
                switch (protocol) {
                  case GOSSIP -> "gossip";
                  case METRICS -> "metrics";
                  case DNS_OVER_TLS -> "DNS over TLS";
                  default -> protocol;
                },
                text(address),
                transport,
                explanation(cause, address.getPort())));
    this.protocol = protocol;
    initCause(cause);
  }

  /** Returns the protocol of the server that could not listen. */
  public Protocol protocol() {
    return protocol;
  }

  private static String text(InetSocketAddress address) {
    return HostAndPort.of(address.getAddress().getHostAddress(), address.getPort()).toString();
  }

  /**
   * Explains a failure by its message, because the JDK exposes errno only as the system's text for
   * it.
   */
  private static String explanation(Throwable cause, int port) {
    String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    if (reason.contains("in use")) {
      return "the port is in use; stop the process that uses it, or choose another port";
    }
    if (reason.contains("Permission denied") && port < UNPRIVILEGED_PORT_MIN) {
      return "ports below 1024 are privileged; grant CAP_NET_BIND_SERVICE, or choose a higher port";
    }
    if (reason.contains("assign requested address")) {
      return "this host does not have that address; choose another address";
    }
    return reason + "; choose another address";
  }
}
