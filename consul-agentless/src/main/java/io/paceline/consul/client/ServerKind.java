package io.paceline.consul.client;

/**
 * The program behind the addresses of a {@link ServerGroup}. Both speak Consul's HTTP API, so the
 * same engine reads their catalogs.
 */
public enum ServerKind {
  /** Consul's servers. They share one log, so their indexes can be compared. */
  CONSUL("Consul", "Consul server", "Consul has no leader", "Consul's ACLs deny the read"),

  /**
   * Paceline's agents. Each has a catalog of its own, and each read has its own index. An agent
   * says whether its response is current, and fails a read instead of reporting an unknown service
   * as absent.
   */
  AGENT("the agent", "agent", "the agent's catalog is not current", "the agent denies the read");

  private final String source;
  private final String server;
  private final String notCurrent;
  private final String denied;

  ServerKind(String source, String server, String notCurrent, String denied) {
    this.source = source;
    this.server = server;
    this.notCurrent = notCurrent;
    this.denied = denied;
  }

  /** Returns the name of the catalog's source in a message. */
  public String source() {
    return source;
  }

  /** Returns the words that precede the address of one server in a message. */
  public String server() {
    return server;
  }

  /** Returns the reason for data that the server itself does not call current. */
  public String notCurrent() {
    return notCurrent;
  }

  /** Returns the reason for data that the token may not read. */
  public String denied() {
    return denied;
  }

  /** Returns the reason for data that no server has confirmed for too long. */
  public String noResponse() {
    return "no response from " + source;
  }
}
