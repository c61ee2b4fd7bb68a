package io.paceline.sidecar.agent;

import io.paceline.catalog.HostAndPort;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.status.ConsulException;
import io.paceline.settings.MemberConfig;
import io.paceline.sidecar.options.ConsulKeys;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the assumption that the hosts listed in {@code retry_join} serve Consul's HTTP API.
 * Consul client agents never call that API, so servers often expose it only on loopback.
 */
final class ServerGuess {
  private static final Logger log = LoggerFactory.getLogger(ServerGuess.class);
  private static final int CONNECT_MILLIS = 1000;

  private ServerGuess() {}

  /**
   * Checks that the servers' HTTP API responds, blocking for at most two requests. If the seeds are
   * also down, the error is only logged, because a client may start before its servers.
   *
   * @throws BindException if a seed is up but no HTTP API responds
   */
  static void verify(MemberConfig member) throws BindException {
    // Retry once, because on a busy host the JVM's first TLS handshake can exceed Consul's 5 s
    // timeout.
    Optional<ConsulException> failure = probe(member).flatMap(first -> probe(member));
    if (failure.isEmpty()) {
      return;
    }
    String problem =
        "could not reach Consul's HTTP API at the hosts of retry_join; give its address with --consul http[s]://HOST:PORT: "
            + failure.get().getMessage();
    if (member.gossip().orElseThrow().join().stream().anyMatch(ServerGuess::isUp)) {
      throw new BindException(problem);
    }
    log.error("{}; the agent keeps trying, because those hosts may be down", problem);
  }

  /**
   * Sends one request and returns its failure, or empty if the response shows that the address is
   * correct.
   */
  private static Optional<ConsulException> probe(MemberConfig member) {
    try (ServerGroup servers = ServerGroup.of(member.consul().orElseThrow().servers())) {
      servers.call(ConsulRequest.get(servers.requestDeadline(), "catalog", "datacenters"));
      return Optional.empty();
    } catch (ConsulException e) {
      return switch (e.kind()) {
        case SERVER_ERROR, RATE_LIMITED, OVERLOADED -> Optional.empty();
        default -> Optional.of(e);
      };
    }
  }

  private static boolean isUp(String seed) {
    HostAndPort address = HostAndPort.parse(seed, ConsulKeys.SERF_PORT);
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
