package io.paceline.faults.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpServer;
import io.paceline.Paceline;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.faults.history.Reply;
import io.paceline.faults.history.Reply.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An application that embeds Paceline. Each HTTP request it receives maps to one Java API call. */
public final class EmbeddedMember {
  private static final Gson JSON = new Gson();

  /**
   * The drain duration. It is longer than any fault, so that a drain ends only when the application
   * ends it.
   */
  private static final Duration DRAIN_TIME = Duration.ofMinutes(10);

  /** More than the library keeps idle threads for. */
  private static final int BLOCKED_LISTENERS = 16;

  /**
   * The program's settings, passed as a single JSON argument. Includes the instances to register
   * and drain at startup.
   */
  record Settings(
      int port,
      Map<String, String> variables,
      List<Deployment> deployments,
      List<String> drained) {}

  private final Map<String, AtomicReference<Reply>> watches = new ConcurrentHashMap<>();
  private final List<Subscription> blocked = new ArrayList<>(); // guarded by this
  private final Paceline paceline;
  private final HttpServer server;

  private EmbeddedMember(Settings settings) throws IOException {
    paceline = Paceline.builder().environment(settings.variables()).prepare();
    for (Deployment deployment : settings.deployments()) {
      register(deployment);
      if (settings.drained().contains(deployment.id())) {
        paceline.registry().drain(deployment.id(), DRAIN_TIME).join();
      }
    }
    paceline.activate();
    server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), settings.port()), 0);
  }

  public static void main(String[] arguments) throws IOException {
    new EmbeddedMember(JSON.fromJson(arguments[0], Settings.class)).serve();
  }

  private void serve() {
    ServiceRegistry registry = paceline.registry();
    route("/ping", String.class, none -> "");
    route("/lookup", String.class, this::lookup);
    route("/watched", String.class, this::watched);
    route(
        "/drain", String.class, id -> registry.drain(id, DRAIN_TIME).thenApply(acks -> id).join());
    route("/register", Deployment.class, this::register);
    route("/heartbeat", String.class, id -> registry.report(id, "ttl", CheckResult.PASSING).join());
    route("/deregister", String.class, id -> registry.deregister(id).join());
    route("/block", String.class, none -> blockListeners());
    route("/unblock", String.class, none -> unblockListeners());
    route("/heap", String.class, none -> heapKib());
    server.setExecutor(Executors.newFixedThreadPool(5));
    server.start();
  }

  private <T> void route(String path, Class<T> type, Function<T, @Nullable Object> call) {
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            int status = 200;
            String response;
            try {
              response = JSON.toJson(call.apply(JSON.fromJson(request, type)));
            } catch (RuntimeException e) {
              status = 500;
              response = e.toString();
            }
            byte[] bytes = response.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
          }
        });
  }

  private Reply lookup(String service) {
    paceline.catalog().load(service).join();
    ServiceView view = paceline.catalog().lookupRegistered(service);
    return reply(service, view);
  }

  private Reply watched(String service) {
    return requireNonNull(watches.computeIfAbsent(service, this::watch).get());
  }

  private AtomicReference<Reply> watch(String service) {
    AtomicReference<Reply> last = new AtomicReference<>(Reply.unknown("no view yet"));
    paceline.catalog().watch(service, view -> last.set(reply(service, view)));
    return last;
  }

  private synchronized String blockListeners() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    blocked.add(() -> released.complete(null));
    for (int i = 0; i < BLOCKED_LISTENERS; i++) {
      blocked.add(paceline.catalog().watch(Clients.NO_SUCH_SERVICE, view -> released.join()));
    }
    return "";
  }

  private synchronized String unblockListeners() {
    blocked.forEach(Subscription::close);
    blocked.clear();
    return "";
  }

  private static Reply reply(String service, ServiceView view) {
    Freshness freshness = view.freshness();
    List<ServiceEntry> healthy =
        view.entries().stream()
            .filter(ServiceFilter.passing())
            .filter(Lookup.tagOf(service).map(ServiceFilter::tag).orElse(entry -> true))
            .filter(entry -> entry.instance().drainingUntil().isEmpty())
            .toList();
    boolean current = freshness.isCurrent();
    if (healthy.isEmpty() && !current) {
      return Reply.unknown(freshness.toString());
    }
    return Reply.of(
        healthy.stream().map(one -> new Endpoint(one.address(), one.instance().port())).toList(),
        !current,
        freshness.toString());
  }

  private String register(Deployment deployment) {
    List<HealthCheck> checks = new ArrayList<>();
    for (String url : deployment.checkUrls()) {
      checks.add(
          HealthCheck.http(url)
              .id("http-" + checks.size())
              .interval(Deployment.CHECK_INTERVAL)
              .timeout(Deployment.CHECK_TIMEOUT)
              .build());
    }
    if (deployment.hasTtl()) {
      checks.add(HealthCheck.ttl(Deployment.TTL).build());
    }
    ServiceInstance instance =
        ServiceInstance.builder(deployment.service())
            .id(deployment.id())
            .port(deployment.port())
            .tags(deployment.tags())
            .meta(deployment.meta())
            .build();
    paceline.register(instance, checks.toArray(HealthCheck[]::new));
    return instance.id();
  }

  private static long heapKib() {
    System.gc();
    return (Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory()) / 1024;
  }
}
