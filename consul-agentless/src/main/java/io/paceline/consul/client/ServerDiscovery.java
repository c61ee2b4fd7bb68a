package io.paceline.consul.client;

import io.paceline.consul.client.Pending.Done;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.json.ServiceNodeJson;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers servers every 60 s ± 20 %, from the addresses of configured host names and from the
 * {@code consul} service. The catalog does not list HTTP ports, and many servers serve HTTP on
 * loopback only. A server is therefore added only if it responds on the port of the first
 * configured server. Configured servers are never removed.
 *
 * <p>With TLS, discovery requires {@link ClientConfig#tlsServerName}, because a discovered address
 * cannot be verified otherwise. It runs on the thread of the servers' driver.
 */
public final class ServerDiscovery implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ServerDiscovery.class);

  private static final long INTERVAL_NANOS = Duration.ofSeconds(60).toNanos();
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
  private static final int ADDRESSES_MAX = 64;

  private final ServerGroup servers;
  private final Alarm nextRound;
  private Pending<Done> round = Pending.done();

  /** Creates a discovery that runs only when {@link #refresh} is called. */
  public ServerDiscovery(ServerGroup servers) {
    this.servers = servers;
    this.nextRound = new Alarm(servers.driver(), this::run);
  }

  /** Starts discovery. Close the discovery before the servers. */
  public static ServerDiscovery start(ServerGroup servers) {
    ServerDiscovery discovery = new ServerDiscovery(servers);
    servers
        .driver()
        .execute(() -> discovery.nextRound.set(servers.random().nextLong(INTERVAL_NANOS / 12)));
    return discovery;
  }

  private void run() {
    round = Pending.done().then(start -> refresh());
    round.onResult(
        done -> scheduleRound(),
        e -> {
          log.debug(
              "could not discover Consul servers; keeping the current list: {}", e.getMessage());
          scheduleRound();
        });
  }

  private void scheduleRound() {
    nextRound.set(INTERVAL_NANOS * 4 / 5 + servers.random().nextLong(INTERVAL_NANOS * 2 / 5));
  }

  /** Runs one round of discovery, on the driver's thread. A failed lookup changes nothing. */
  public Pending<Done> refresh() {
    ConsulAddress first = servers.config().servers().get(0);
    if (first.tls() && servers.config().tlsServerName().isEmpty()) {
      return Pending.done();
    }
    List<ConsulAddress> found = new ArrayList<>();
    return hosts()
        .map(
            hosts ->
                hosts.stream()
                    .limit(ADDRESSES_MAX)
                    .map(host -> ConsulAddress.of(first.tls(), host, first.port()))
                    .toList())
        .then(candidates -> Pending.forEach(candidates, server -> addIfReachable(server, found)))
        .thenRun(() -> servers.learn(found));
  }

  private Pending<Set<String>> hosts() {
    Set<String> hosts = new LinkedHashSet<>();
    ConsulRequest request =
        ConsulRequest.get(servers.requestDeadline(), "catalog", "service", "consul")
            .with(ReadConsistency.STALE);
    return Pending.forEach(
            servers.config().servers(),
            server -> servers.driver().resolve(server.host()).map(hosts::addAll))
        .then(resolved -> servers.send(request))
        .map(
            response -> {
              response.asList(ServiceNodeJson.class).forEach(server -> hosts.add(server.address()));
              return hosts;
            });
  }

  private Pending<Done> addIfReachable(ConsulAddress server, List<ConsulAddress> found) {
    Pending<?> answer =
        servers.addresses().contains(server)
            ? Pending.done() // a known server is judged by its circuit breaker
            : servers.sendTo(server, ConsulRequest.get(PROBE_TIMEOUT, "status", "leader"));
    return answer
        .thenRun(() -> found.add(server))
        .recover(
            e -> {
              log.debug(
                  "could not reach Consul server {} over HTTP; ignoring it: {}",
                  server,
                  e.getMessage());
              return Pending.done();
            });
  }

  @Override
  public void close() {
    servers
        .driver()
        .execute(
            () -> {
              nextRound.cancel();
              round.cancel();
            });
  }
}
