package io.paceline.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.paceline.catalog.balancer.Routing;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.GossipProfile;
import io.paceline.httpclient.DiscoveryHttpClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A sharded service. Any replica accepts a request, and forwards it to the replica that owns its
 * key. If a replica crashes, only its keys move, and a rolling deployment fails no request.
 *
 * <p>While the replicas change, two of them can own a key for a moment. That suits a cache, but not
 * work that must happen only once.
 */
public final class ShardingExample {
  private static final List<String> KEYS =
      List.of("apple", "cherry", "fig", "lemon", "mango", "pear");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private ShardingExample() {}

  public static void main(String[] args) throws Exception {
    try (GossipNode client = member("client").start()) {
      HttpClient http = httpClient(client);
      String seed = "127.0.0.1:" + client.address().getPort();
      Replica a = new Replica("a", seed);
      Replica b = new Replica("b", seed);
      Replica c = new Replica("c", seed);
      // Only for a predictable output: let every replica see all three.
      for (Replica replica : List.of(a, b, c)) {
        awaitReplicas(replica.node, 3);
      }
      System.out.println("Three replicas: " + owners(http));

      c.crash();
      System.out.println("After c has crashed: " + owners(http));

      // Register each replacement before its predecessor stops.
      Replica d = new Replica("d", seed);
      requestWhileStopping(a, http);
      Replica e = new Replica("e", seed);
      requestWhileStopping(b, http);
      System.out.println("After a rolling deployment: " + owners(http));

      d.crash(); // the quickest way to end this program
      e.crash();
    }
  }

  /** One replica of the {@code shards} service. Normally, each is a process of its own. */
  private static final class Replica {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final GossipNode node;
    private final HttpClient http;
    private final HttpServer server;

    Replica(String name, String seed) throws Exception {
      node = member(name).join(seed).start();
      node.catalog().ready().get();
      http = httpClient(node);
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.setExecutor(threads);
      server.createContext("/any", this::forward);
      // The owner never forwards again, so replicas that disagree cannot send a request in circles.
      // A real service would answer from its share of the data here.
      server.createContext("/owner", exchange -> respond(exchange, 200, name));
      server.start();
      node.register("shards", server.getAddress().getPort());
    }

    private void forward(HttpExchange exchange) throws IOException {
      String key = exchange.getRequestURI().getRawQuery();
      HttpRequest request = DiscoveryHttpClient.withRouting(get("/owner", key), Routing.key(key));
      try {
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        respond(exchange, response.statusCode(), response.body());
      } catch (IOException | InterruptedException e) {
        respond(exchange, 502, e.toString());
      }
    }

    /** Drains first, and keeps the node open while the last requests are forwarded. */
    void stop() {
      node.leave().join();
      server.stop(0); // a server with slow requests needs a grace period here
      node.close();
      threads.shutdown();
    }

    /** Closes all sockets without telling any peer, like {@code kill -9}. */
    void crash() {
      server.stop(0);
      node.abort();
      threads.shutdown();
    }
  }

  private static GossipNode.Builder member(String name) {
    return GossipNode.builder(name).profile(GossipProfile.LOCAL).bind("127.0.0.1:0");
  }

  private static HttpClient httpClient(GossipNode node) {
    HttpClient client = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();
    return DiscoveryHttpClient.wrap(client, node.catalog());
  }

  private static HttpRequest get(String path, String key) {
    URI uri = URI.create("http://shards" + path + "?" + key);
    return HttpRequest.newBuilder(uri).timeout(TIMEOUT).build();
  }

  private static void respond(HttpExchange exchange, int status, String text) throws IOException {
    byte[] body = text.getBytes(UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  /** Asks any replica for each key, and throws if a request fails. */
  private static List<String> owners(HttpClient http) throws IOException, InterruptedException {
    List<String> owners = new ArrayList<>();
    for (String key : KEYS) {
      HttpResponse<String> response = http.send(get("/any", key), BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException("the request for " + key + " failed: " + response.body());
      }
      owners.add(key + "=" + response.body());
    }
    return owners;
  }

  private static void requestWhileStopping(Replica replica, HttpClient http) throws Exception {
    CompletableFuture<Void> stopped = CompletableFuture.runAsync(replica::stop);
    while (!stopped.isDone()) {
      owners(http);
    }
    stopped.get();
  }

  @SuppressWarnings("try") // the watch is never referenced
  private static void awaitReplicas(GossipNode node, int count) throws Exception {
    CompletableFuture<Void> seen = new CompletableFuture<>();
    try (var watch =
        node.catalog()
            .watch(
                "shards",
                view -> {
                  if (view.entries().size() == count) {
                    seen.complete(null);
                  }
                })) {
      seen.get();
    }
  }
}
