package io.paceline.consul.client;

import io.paceline.concurrent.OwnedThreads;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.json.ServiceNodeJson;
import io.paceline.consul.status.ConsulException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers servers every 60 s ± 20 %, from the addresses of configured host names and from the
 * {@code consul} service. The catalog does not list HTTP ports, and many servers serve HTTP on
 * loopback only. A server is therefore added only if it responds on the port of the first
 * configured server. Configured servers are never removed.
 *
 * <p>With TLS, discovery requires {@link ConsulConfig#tlsServerName}, because a discovered address
 * cannot be verified otherwise. Runs on a dedicated daemon thread.
 */
public final class ServerDiscovery implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ServerDiscovery.class);

  private static final long INTERVAL_NANOS = Duration.ofSeconds(60).toNanos();
  private static final Duration ANSWER_MAX = Duration.ofSeconds(2);
  private static final int ADDRESSES_MAX = 64;

  private final ServerGroup servers;
  private final Cancellation cancellation = new Cancellation();

  /** Creates a discovery that runs only when {@link #refresh} is called. */
  public ServerDiscovery(ServerGroup servers) {
    this.servers = servers;
  }

  /** Starts discovery. The caller closes the servers, after the discovery. */
  public static ServerDiscovery start(ServerGroup servers) {
    ServerDiscovery discovery = new ServerDiscovery(servers);
    OwnedThreads.daemon("paceline-consul-discovery", discovery::run).start();
    return discovery;
  }

  private void run() {
    long wait = servers.random().nextLong(INTERVAL_NANOS / 12);
    while (cancellation.sleep(wait)) {
      try {
        refresh();
      } catch (ConsulException e) {
        log.debug(
            "could not discover Consul servers; keeping the current list: {}", e.getMessage());
      } catch (RuntimeException | Error e) {
        log.error("could not discover Consul servers; keeping the current list", e);
      }
      wait = INTERVAL_NANOS * 4 / 5 + servers.random().nextLong(INTERVAL_NANOS * 2 / 5);
    }
  }

  /** Runs one round of discovery. A failed lookup changes nothing. */
  public void refresh() throws ConsulException {
    ConsulAddress model = servers.config().servers().get(0);
    if (model.tls() && servers.config().tlsServerName().isEmpty()) {
      return;
    }
    List<ConsulAddress> found = new ArrayList<>();
    for (String host : hosts()) {
      ConsulAddress server = ConsulAddress.of(model.tls(), host, model.port());
      if (!found.contains(server) && found.size() < ADDRESSES_MAX && answers(server)) {
        found.add(server);
      }
    }
    servers.learn(found);
  }

  private List<String> hosts() throws ConsulException {
    List<String> hosts = new ArrayList<>();
    for (ConsulAddress server : servers.config().servers()) {
      hosts.addAll(resolve(server.host()));
    }
    ConsulRequest request =
        ConsulRequest.get(servers.requestDeadline(), "catalog", "service", "consul")
            .with(ReadConsistency.STALE);
    servers
        .call(request, cancellation)
        .asList(ServiceNodeJson.class)
        .forEach(server -> hosts.add(server.address()));
    return hosts;
  }

  private static List<String> resolve(String host) {
    List<String> addresses = new ArrayList<>();
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        addresses.add(address.getHostAddress());
      }
    } catch (UnknownHostException e) {
      log.debug("could not resolve host {}", host);
    }
    return addresses;
  }

  private boolean answers(ConsulAddress server) {
    if (servers.addresses().contains(server)) {
      return true; // its circuit breaker knows better
    }
    try {
      ConsulRequest request = ConsulRequest.get(ANSWER_MAX, "status", "leader");
      ConsulResponse unused = servers.at(server, request, cancellation);
      return true;
    } catch (ConsulException e) {
      log.debug(
          "could not reach Consul server {} over HTTP; ignoring it: {}", server, e.getMessage());
      return false;
    }
  }

  @Override
  public void close() {
    cancellation.cancel();
  }
}
