package io.paceline.faults.history;

/** A client that queries the process on its own host through one particular API. */
public record Observer(String host, String datacenter, Api api) {
  public enum Api {
    /** Lookups through the Java API. Only used with embedded members. */
    JAVA,
    /** Watches through the Java API. */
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
