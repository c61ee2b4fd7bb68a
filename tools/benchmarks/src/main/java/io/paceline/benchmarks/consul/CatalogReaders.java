package io.paceline.benchmarks.consul;

import static io.paceline.catalog.source.CatalogSource.ALL;

import io.paceline.Paceline;
import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.front.Scope;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * Hosts that each watch some services of Consul, all in this process. Host {@code h} watches {@code
 * svc-(h * WATCHED)} and those that follow. They run until the process is killed.
 *
 * <pre>
 * CatalogReaders used HOSTS WATCHED SERVER   a Paceline member for each host, with the defaults
 * CatalogReaders all HOSTS WATCHED SERVER    the same, and each follows everything
 * CatalogReaders consul HOSTS WATCHED        blocking queries at Consul's clients on 127.0.1.N
 * </pre>
 *
 * Prints {@code up} when each watch has its first instance, and {@code change} for each later one.
 */
public final class CatalogReaders {
  private final CountDownLatch loading;
  private final List<String> seeds = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();

  private CatalogReaders(int watches) {
    this.loading = new CountDownLatch(watches);
  }

  public static void main(String[] args) throws Exception {
    int hosts = Integer.parseInt(args[1]);
    int watched = Integer.parseInt(args[2]);
    CatalogReaders readers = new CatalogReaders(hosts * watched);
    for (int host = 0; host < hosts; host++) {
      List<String> services = new ArrayList<>();
      for (int i = 0; i < watched; i++) {
        services.add("svc-" + (host * watched + i));
      }
      if (args[0].equals("consul")) {
        String client = "http://127.0.1." + (host + 1) + ":8500";
        services.forEach(service -> new Thread(() -> readers.poll(client, service)).start());
      } else {
        readers.watch(readers.member(args[0] + host, args[3]), services, args[0].equals("all"));
      }
    }
    readers.loading.await();
    System.out.println("up");
    Thread.currentThread().join();
  }

  private ServiceCatalog member(String name, String server) throws IOException {
    Paceline member =
        Paceline.builder()
            .node(name)
            .bind("127.0.0.1:0")
            .join(seeds.toArray(String[]::new))
            .consul(server)
            .shutdownHook(false)
            .start();
    if (seeds.isEmpty()) {
      seeds.add("127.0.0.1:" + member.node().address().getPort());
    }
    return member.catalog();
  }

  private void watch(ServiceCatalog catalog, List<String> services, boolean everything) {
    if (everything) {
      CatalogFront.of(catalog).retain(ALL, Scope.LOCAL);
    }
    for (String service : services) {
      CountDownLatch first = new CountDownLatch(1);
      catalog.watch(
          service,
          event -> {
            if (event instanceof CatalogEvent.Updated) {
              System.out.println("change");
            } else if (first.getCount() > 0 && !catalog.lookup(service).isEmpty()) {
              first.countDown();
              loading.countDown();
            }
          });
    }
  }

  private void poll(String client, String service) {
    try {
      String index = "0";
      while (true) {
        URI uri = URI.create(client + "/v1/health/service/" + service + "?stale&index=" + index);
        HttpResponse<Void> response =
            http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding());
        String next = response.headers().firstValue("X-Consul-Index").orElseThrow();
        if (index.equals("0")) {
          loading.countDown();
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
