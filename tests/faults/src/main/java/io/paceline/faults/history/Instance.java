package io.paceline.faults.history;

/**
 * A service instance.
 *
 * @param port the port, which is unique within a run and therefore identifies the instance in
 *     answers
 * @param host the host that the instance runs on
 * @param owner the member that publishes the instance, or the instance's own host if it is
 *     registered in Consul directly
 */
public record Instance(String service, int port, String host, String owner) {
  @Override
  public String toString() {
    return service + " at " + host + ":" + port;
  }
}
