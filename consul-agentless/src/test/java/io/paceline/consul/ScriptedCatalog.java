package io.paceline.consul;

import static java.util.stream.Collectors.joining;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceView;
import io.paceline.consul.client.ScriptedServer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * A fake Consul server that implements the read endpoints, including blocking queries. Each service
 * has one instance.
 */
final class ScriptedCatalog implements AutoCloseable {
  enum Fault {
    NONE,
    /** Responds with 500. */
    FAILING
  }

  private record Instance(String node, int port) {}

  private static final Pattern INDEX = Pattern.compile("index=(\\d+)");
  private static final String SERVICE_PATH = "/v1/health/service/";

  private final ScriptedServer server = new ScriptedServer(this::answer);

  // guarded by this
  private final Map<String, Instance> services = new TreeMap<>();
  private final Map<String, Long> indexes = new TreeMap<>();
  private final Set<String> denied = new TreeSet<>();
  private long index = 1;
  private Fault fault = Fault.NONE;
  private boolean closed;

  ScriptedCatalog() throws IOException {
    put("consul", 8300);
  }

  static ConditionFactory eventually() {
    return Awaitility.await().pollInterval(Duration.ofMillis(10));
  }

  /** Polls a service until its view is current. */
  static ServiceView current(ServiceCatalog catalog, String service) {
    return eventually().until(() -> catalog.lookup(service), view -> view.freshness().isCurrent());
  }

  String address() {
    return server.address().toString();
  }

  /**
   * Returns the path and query string of each request received so far, filtered by the given
   * substring.
   */
  List<String> requests(String containing) {
    return server.received().stream()
        .map(ScriptedServer.Received::path)
        .filter(path -> path.contains(containing))
        .toList();
  }

  void put(String service, int port) {
    put(service, "ext", port);
  }

  /**
   * Adds or replaces a service's instance. A node named {@code paceline-NAME} is marked as
   * belonging to member NAME.
   */
  synchronized void put(String service, String node, int port) {
    services.put(service, new Instance(node, port));
    changed(service);
  }

  synchronized void remove(String service) {
    services.remove(service);
    changed(service);
  }

  /** Hides a service, as ACLs do. */
  synchronized void deny(String service) {
    denied.add(service);
    changed(service);
  }

  synchronized void fault(Fault value) {
    fault = value;
    notifyAll();
  }

  private void changed(String service) {
    indexes.put(service, ++index);
    notifyAll();
  }

  private synchronized boolean answer(ScriptedServer.Received request, OutputStream out)
      throws IOException {
    String path = URI.create(request.path()).getPath();
    String service = path.startsWith(SERVICE_PATH) ? path.substring(SERVICE_PATH.length()) : "";
    Matcher known = INDEX.matcher(request.path());
    block(service, known.find() ? Long.parseLong(known.group(1)) : 0);
    if (fault == Fault.FAILING) {
      return ScriptedServer.write(out, 500, "No cluster leader");
    }
    boolean filtered = service.isEmpty() ? !denied.isEmpty() : denied.contains(service);
    return ScriptedServer.write(
        out,
        200,
        body(path, service),
        "X-Consul-Index: " + index(service),
        "X-Consul-KnownLeader: true",
        "X-Consul-LastContact: 0",
        "X-Consul-Results-Filtered-By-ACLs: " + filtered);
  }

  private void block(String service, long known) throws IOException {
    try {
      while (!closed && index(service) <= known && fault == Fault.NONE) {
        wait();
      }
    } catch (InterruptedException e) {
      throw new InterruptedIOException();
    }
  }

  private long index(String service) {
    return service.isEmpty() ? index : indexes.getOrDefault(service, 1L);
  }

  private String body(String path, String service) {
    return switch (path) {
      case "/v1/catalog/datacenters" -> "[\"dc1\"]";
      case "/v1/catalog/services" ->
          visible().map(name -> "\"" + name + "\":[]").collect(joining(",", "{", "}"));
      case "/v1/internal/ui/nodes" ->
          list(visible(), "{%s,\"Services\":[%s]}"); // lists a node once per service
      default -> list(visible().filter(service::equals), "{\"Node\":{%s},\"Service\":%s}");
    };
  }

  private Stream<String> visible() {
    return services.keySet().stream().filter(name -> !denied.contains(name));
  }

  private String list(Stream<String> names, String format) {
    return names
        .map(name -> format.formatted(node(instance(name)), service(name, instance(name))))
        .collect(joining(",", "[", "]"));
  }

  private Instance instance(String service) {
    return Objects.requireNonNull(services.get(service));
  }

  private static String node(Instance instance) {
    String meta =
        instance.node().startsWith("paceline-")
            ? "\"agentless\":\"paceline\",\"gossip\":\"\",\"member\":\"%s\""
                .formatted(instance.node().substring("paceline-".length()))
            : "";
    return "\"Node\":\"%s\",\"Address\":\"10.9.9.9\",\"Datacenter\":\"dc1\",\"Meta\":{%s}"
        .formatted(instance.node(), meta);
  }

  private static String service(String name, Instance instance) {
    return "{\"ID\":\"%1$s-1\",\"Service\":\"%1$s\",\"Port\":%2$s}"
        .formatted(name, instance.port());
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    notifyAll();
    server.close();
  }
}
