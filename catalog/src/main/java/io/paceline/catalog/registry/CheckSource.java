package io.paceline.catalog.registry;

/** Where the results of a check come from. */
public interface CheckSource {
  /** The service reports them. */
  record Ttl() implements CheckSource {}

  /**
   * They follow the health of another instance, or of a node.
   *
   * @param node empty for the local one
   * @param serviceId empty for the node as a whole
   */
  record Alias(String node, String serviceId) implements CheckSource {}

  /** A copy that uses TLS. */
  default CheckSource withTls(CheckTls tls) {
    throw new IllegalArgumentException("only HTTP, TCP, gRPC and H2PING checks can use TLS");
  }
}
