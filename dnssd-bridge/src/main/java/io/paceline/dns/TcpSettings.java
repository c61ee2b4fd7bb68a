package io.paceline.dns;

import java.time.Duration;

/**
 * The limits of TCP connections.
 *
 * @param idleTimeout a connection is closed after this time without a complete query or progress in
 *     reading a response (RFC 7766 section 6.2.3)
 * @param connectionsMax the total limit; further connections are closed immediately
 * @param connectionsPerAddressMax the limit per client address
 */
public record TcpSettings(Duration idleTimeout, int connectionsMax, int connectionsPerAddressMax) {
  /** The memory that a client can hold by not reading its responses. */
  private static final int CONNECTION_BYTES = 256 << 10;

  /**
   * Ten seconds, 4,096 connections, a quarter of them per address. With a heap of less than 1 GiB
   * there are fewer connections, one for each 256 KiB.
   */
  public static final TcpSettings DEFAULT = ofHeap(Runtime.getRuntime().maxMemory());

  private static TcpSettings ofHeap(long bytes) {
    int connections = (int) Math.max(64, Math.min(4_096, bytes / CONNECTION_BYTES));
    return new TcpSettings(Duration.ofSeconds(10), connections, connections / 4);
  }

  public TcpSettings {
    if (idleTimeout.toMillis() < 1 || idleTimeout.toHours() > 1) {
      throw new IllegalArgumentException(
          "TCP idle timeout (" + idleTimeout + ") must be 1 ms to 1 h");
    }
    if (connectionsPerAddressMax < 1 || connectionsMax < connectionsPerAddressMax) {
      throw new IllegalArgumentException(
          "TCP connections per address ("
              + connectionsPerAddressMax
              + ") must be between 1 and the total limit ("
              + connectionsMax
              + ")");
    }
  }
}
