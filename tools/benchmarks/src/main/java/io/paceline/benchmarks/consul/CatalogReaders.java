package io.paceline.benchmarks.consul;

import io.paceline.Paceline;
import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.front.Scope;
import io.paceline.wiring.PacelineInternals;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Simulates many hosts in one process. Each registers the {@code app} service and watches a range
 * of Consul services, which starts at {@code svc-(h * WATCHED)} for host {@code h}. Runs until the
 * process is killed.
 *
 * <pre>
 * CatalogReaders gossip HOSTS WATCHED SERVER   a Paceline member for each host, in one cluster
 * CatalogReaders all HOSTS WATCHED SERVER      the same, and each follows everything
 * CatalogReaders alone HOSTS WATCHED SERVER    Paceline members without gossip
 * CatalogReaders consul HOSTS WATCHED          blocking queries at Consul's clients on 127.0.1.N
 * </pre>
 *
 * <p>It prints {@code first THREADS} when the first watch has its instance, {@code up THREADS} when
 * all have, and {@code change} for each later change. {@code THREADS} counts all threads of the
 * JVM.
 */
public final class CatalogReaders {
  private final String kind;
  private final List<String> seeds = new ArrayList<>();
  private final Semaphore loaded = new Semaphore(0);

  /** Runs all listeners on one thread, because a growing pool would distort the thread count. */
  private final Executor listeners = Executors.newSingleThreadExecutor();

  /** A simulated host that can watch services. */
  private interface Host {
    void watch(String service);
  }

  private CatalogReaders(String kind) {
    this.kind = kind;
  }

  public static void main(String[] args) throws Exception {
    int hosts = Integer.parseInt(args[1]);
    int watched = Integer.parseInt(args[2]);
    CatalogReaders readers = new CatalogReaders(args[0]);
    for (int h = 0; h < hosts; h++) {
      Host host = args[0].equals("consul") ? readers.consulClient(h) : readers.member(h, args[3]);
      for (int i = 0; i < watched; i++) {
        host.watch("svc-" + (h * watched + i));
        if (h == 0 && i == 0) {
          readers.report("first", 1);
        }
      }
    }
    readers.report("up", hosts * watched - 1);
    Thread.currentThread().join();
  }

  private void report(String stage, int watches) throws InterruptedException {
    loaded.acquire(watches);
    System.out.println(stage + " " + ManagementFactory.getThreadMXBean().getThreadCount());
  }

  private Host member(int number, String server) throws IOException {
    Paceline.Builder builder =
        Paceline.builder().environment().node(kind + number).consul(server).shutdownHook(false);
    boolean gossips = !kind.equals("alone");
    if (gossips) {
      builder.bind("127.0.0.1:0").join(seeds.toArray(String[]::new));
    }
    Paceline member = builder.start();
    if (gossips && seeds.isEmpty()) {
      seeds.add("127.0.0.1:" + member.gossip().orElseThrow().address().getPort());
    }
    member.register("app", 8080);
    if (kind.equals("all")) {
      PacelineInternals.runtime(member).catalog().retainAll(Scope.LOCAL);
    }
    return service -> watch(member.catalog(), service);
  }

  private void watch(ServiceCatalog catalog, String service) {
    AtomicBoolean first = new AtomicBoolean(true);
    catalog.watch(
        service,
        event -> {
          if (event instanceof CatalogEvent.Updated) {
            System.out.println("change");
          } else if (!catalog.lookup(service).isEmpty() && first.getAndSet(false)) {
            loaded.release();
          }
        },
        listeners);
  }

  private Host consulClient(int number) throws IOException, InterruptedException {
    String client = "http://127.0.1." + (number + 1) + ":8500";
    HttpClient http = HttpClient.newHttpClient();
    HttpRequest register =
        HttpRequest.newBuilder(URI.create(client + "/v1/agent/service/register"))
            .PUT(HttpRequest.BodyPublishers.ofString("{\"Name\": \"app\", \"Port\": 8080}"))
            .build();
    if (http.send(register, HttpResponse.BodyHandlers.discarding()).statusCode() != 200) {
      throw new IOException("could not register at " + client);
    }
    return service -> new Thread(() -> poll(http, client, service)).start();
  }

  private void poll(HttpClient http, String client, String service) {
    try {
      String index = "0";
      while (true) {
        URI uri = URI.create(client + "/v1/health/service/" + service + "?stale&index=" + index);
        HttpResponse<Void> response =
            http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding());
        String next = response.headers().firstValue("X-Consul-Index").orElseThrow();
        if (index.equals("0")) {
          loaded.release();
        } else if (!next.equals(index)) {
          System.out.println("change");
        }
        index = next;
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException("could not watch " + service + " at " + client, e);
    }
  }
}
