package io.paceline.faults.history;

/**
 * An instance of a service.
 *
 * @param port the port, which identifies the instance in answers because no port is used twice in a
 *     run
 * @param host the host at whose address the instance listens
 * @param owner the member that publishes the instance, or the instance's own host if it is
 *     registered in Consul directly
 */
public record Instance(String service, int port, String host, String owner, String datacenter) {
  @Override
  public String toString() {
    return service + " at " + host + ":" + port;
  }
}
