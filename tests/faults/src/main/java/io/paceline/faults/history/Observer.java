package io.paceline.faults.history;

/** A client that queries one API of the process on its own host. */
public record Observer(String host, String datacenter, Api api) {
  public enum Api {
    /** Lookups in Java. Only an embedded member has this client. */
    JAVA,
    /** Watches in Java. */
    WATCH,
    DNS,
    HTTP,
    /** Blocking queries over HTTP. */
    BLOCKING,
    /** Consul's own catalog, which shows what the members have written to it. */
    CONSUL
  }

  /** Returns whether this client queries Paceline rather than Consul. */
  public boolean isMember() {
    return api != Api.CONSUL;
  }

  @Override
  public String toString() {
    return api + " at " + host;
  }
}
