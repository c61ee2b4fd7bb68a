package io.paceline.faults.history;

/** A client that queries one API of the process on its own host. */
public record Observer(String host, String datacenter, Api api) {
  public enum Api {
    JAVA,
    DNS,
    HTTP,
    /** The Consul server's own catalog, which shows what the members have written to it. */
    CONSUL
  }

  @Override
  public String toString() {
    return api + " at " + host;
  }
}
