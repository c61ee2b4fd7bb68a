package io.paceline.faults.history;

/** A client that queries one API of the process on its own host. */
public record Observer(String host, String datacenter, Api api) {
  public enum Api {
    JAVA,
    DNS,
    HTTP,
    /** Consul's own catalog, which shows what the members have written to it. */
    CONSUL
  }

  /** Whether it asks Paceline, and not Consul. */
  public boolean isMember() {
    return api != Api.CONSUL;
  }

  @Override
  public String toString() {
    return api + " at " + host;
  }
}
