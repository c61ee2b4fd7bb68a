package io.paceline.consul;

import io.paceline.concurrent.SharedThreads;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.status.ConsulException;
import java.util.List;

/**
 * A client for the Consul servers of one datacenter, which catalogs and registrations share. A
 * request goes to a random server that has not failed recently, and fails over to the next if that
 * may help. Thread-safe.
 */
public final class ConsulServers implements AutoCloseable {
  private final ServerGroup group;
  private final SharedThreads.Lease sharedThreads = SharedThreads.lease();

  ConsulServers(ServerGroup group) {
    this.group = group;
  }

  /** Creates the client without connecting. */
  public static ConsulServers of(ConsulConfig config) {
    return new ConsulServers(ServerGroup.of(config));
  }

  /** The configured and the currently discovered servers. */
  public List<ConsulAddress> addresses() {
    return group.addresses();
  }

  /** The number of requests sent to all servers, including failed ones. */
  public long requests() {
    return group.requests();
  }

  /**
   * The implementation, for Paceline's other modules, which send requests through it. Its type is
   * not part of the API.
   *
   * @throws ClassCastException if the implementation has another type
   */
  public <T> T unwrap(Class<T> type) {
    return type.cast(group);
  }

  ServerGroup group() {
    return group;
  }

  /** Aborts requests in progress; waiting callers get a {@link ConsulException}. */
  @Override
  public void close() {
    group.close();
    sharedThreads.close();
  }
}
