package io.paceline.sidecar.cli;

import static io.paceline.sidecar.cli.AgentJson.text;

import com.google.gson.JsonObject;
import io.paceline.common.internal.net.HostAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Tests the path from this host to a service's instances. A health check runs on the instance's own
 * host, so it misses a firewall, a wrong advertised address, and a server that listens only on
 * loopback. The test makes one TCP handshake for each address, and sends no data.
 */
final class CallerPath {
  static final int MAX_ADDRESSES = 32;

  /** Allows for one lost SYN, which is resent after a second. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Also covers the lookup of a host name, which has no timeout of its own. */
  private static final Duration DEADLINE = TIMEOUT.multipliedBy(2);

  /**
   * The result for one address.
   *
   * @param finding the words that follow the address in a sentence, or empty if nothing is wrong
   */
  record Result(String word, String finding) {
    static final Result OK = new Result("ok", "");
    static final Result SKIPPED = new Result("skipped", "");
    static final Result REFUSED = new Result("refused", "refuses connections from this host");
    static final Result TIMED_OUT = new Result("timeout", "does not respond to this host");
    static final Result UNRESOLVED = new Result("unresolved", "does not resolve on this host");
    static final Result LOOPBACK = new Result("loopback", "can be reached only from its own host");

    boolean isFailure() {
      return !finding.isEmpty();
    }
  }

  /** An address, and that of the instance's node, which decides whose loopback it would be. */
  private record Target(String host, int port, String nodeHost, boolean isOnAgent) {}

  private final String agentHost;
  private final String agentNodeHost;

  /**
   * Creates a test.
   *
   * @param agentHost where this command reaches the agent
   * @param agentNodeHost the address that the agent advertises
   */
  CallerPath(String agentHost, String agentNodeHost) {
    this.agentHost = agentHost;
    this.agentNodeHost = agentNodeHost;
  }

  /** Tests the instances at the same time, and returns their results in order. */
  List<Result> test(List<JsonObject> instances) {
    Map<Target, CompletableFuture<Result>> attempts = new HashMap<>();
    List<CompletableFuture<Result>> results = new ArrayList<>();
    for (JsonObject instance : instances) {
      Target target =
          new Target(
              text(instance, "Address"),
              instance.get("Port").getAsInt(),
              text(instance, "NodeAddress"),
              instance.get("Local").getAsBoolean());
      boolean isTestable = target.port() != 0 && text(instance, "Transport").equals("tcp");
      results.add(
          isTestable && (attempts.size() < MAX_ADDRESSES || attempts.containsKey(target))
              ? attempts.computeIfAbsent(target, this::start)
              : CompletableFuture.completedFuture(Result.SKIPPED));
    }
    return results.stream().map(CompletableFuture::join).toList();
  }

  private CompletableFuture<Result> start(Target target) {
    return CompletableFuture.supplyAsync(() -> connect(target), Thread::startVirtualThread)
        .completeOnTimeout(Result.TIMED_OUT, DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Result connect(Target target) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      InetAddress ip = InetAddress.getByName(target.host());
      if (isLoopback(ip) && !runsHere(target)) {
        return Result.LOOPBACK;
      }
      socket.connect(new InetSocketAddress(ip, target.port()), (int) TIMEOUT.toMillis());
      return Result.OK;
    } catch (UnknownHostException _) {
      return Result.UNRESOLVED;
    } catch (SocketTimeoutException _) {
      return Result.TIMED_OUT;
    } catch (ConnectException _) {
      return Result.REFUSED;
    } catch (IOException e) {
      return new Result("unreachable", "cannot be reached from this host: " + e.getMessage());
    }
  }

  /** A node on loopback shares the agent's host only if the agent is on loopback too. */
  private boolean runsHere(Target target) throws SocketException {
    boolean isOnAgentHost =
        target.isOnAgent() || (isLoopback(target.nodeHost()) && isLoopback(agentNodeHost));
    return isOnAgentHost
        ? isLoopback(agentHost) || isOwnAddress(agentHost)
        : !isLoopback(target.nodeHost()) && isOwnAddress(target.nodeHost());
  }

  private static boolean isOwnAddress(String host) throws SocketException {
    return !Collections.disjoint(HostAddress.all(), HostAddress.lookUp(host));
  }

  private static boolean isLoopback(String host) {
    return HostAddress.lookUp(host).stream().anyMatch(CallerPath::isLoopback);
  }

  /** A connection to the wildcard address also stays on its host. */
  private static boolean isLoopback(InetAddress ip) {
    return ip.isLoopbackAddress() || ip.isAnyLocalAddress();
  }
}
