package io.paceline.benchmarks.calls.apps;

import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;

/**
 * Records the port of every request attempt, identifying requests by their query string. This works
 * with any balancer, because the JDK client consults its proxy selector for each attempt.
 * Thread-safe.
 */
final class PortObserver extends ProxySelector {
  private final Map<String, IntConsumer> calls = new ConcurrentHashMap<>();

  void add(String query, IntConsumer ports) {
    calls.put(query, ports);
  }

  void remove(String query) {
    calls.remove(query);
  }

  @Override
  public List<Proxy> select(URI uri) {
    calls.getOrDefault(uri.getQuery(), port -> {}).accept(uri.getPort());
    return List.of(Proxy.NO_PROXY);
  }

  @Override
  public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {}
}
