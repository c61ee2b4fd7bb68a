package io.paceline.benchmarks.consul;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * Simulates many hosts in one process. Each host {@code h} registers the {@code app} service and
 * watches a range of Consul services starting at {@code svc-(h * WATCHED)}. Runs until the process
 * is killed.
 *
 * <p>The arguments are {@code KIND WATCHED ENDPOINT...}, with one endpoint per host. A {@code
 * paceline} host connects to a comma-separated list of servers, and a {@code consul} host sends
 * blocking queries to its Consul agent. The program prints {@code ready} when all watches have
 * loaded, and {@code change SERVICE} for each later change. If the system property {@code gossip}
 * names an IP address, the Paceline hosts also form a cluster there.
 */
public final class CatalogReaders {
  private static final int SEED_PORT = 7946;

  private final Semaphore loaded = new Semaphore(0);

  /** A simulated host that can watch services. */
  private interface Host {
    void watch(String service);
  }

  private CatalogReaders() {}

  public static void main(String[] args) throws Exception {
    int watched = Integer.parseInt(args[1]);
    List<String> endpoints = List.of(args).subList(2, args.length);
    CatalogReaders readers = new CatalogReaders();
    for (int h = 0; h < endpoints.size(); h++) {
      String endpoint = endpoints.get(h);
      Host host =
          args[0].equals("consul") ? readers.consulClient(endpoint) : readers.member(h, endpoint);
      for (int i = 0; i < watched; i++) {
        host.watch("svc-" + (h * watched + i));
      }
      readers.loaded.acquire(watched);
    }
    System.out.println("ready");
    Thread.currentThread().join();
  }

  private Host member(int number, String servers) throws IOException {
    var builder = Paceline.builder().node("app" + number).consul(servers.split(",", -1));
    String ip = System.getProperty("gossip");
    if (ip != null) {
      builder.bind(ip + ":" + (SEED_PORT + number)).join(ip + ":" + SEED_PORT);
    }
    Paceline member = builder.start();
    member.register("app", 8080);
    return service -> watch(member.catalog(), service);
  }

  private void watch(ServiceCatalog catalog, String service) {
    List<ServiceEntry> known = new ArrayList<>();
    catalog.watch(
        service,
        view -> {
          if (view.isEmpty() || view.entries().equals(known)) {
            return;
          }
          if (known.isEmpty()) {
            loaded.release();
          } else {
            System.out.println("change " + service);
          }
          known.clear();
          known.addAll(view.entries());
        });
  }

  private Host consulClient(String agent) throws IOException, InterruptedException {
    String client = "http://" + agent;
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
          System.out.println("change " + service);
        }
        index = next;
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException("could not watch " + service + " at " + client, e);
    }
  }
}
