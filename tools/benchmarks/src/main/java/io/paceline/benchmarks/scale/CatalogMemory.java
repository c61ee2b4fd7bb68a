package io.paceline.benchmarks.scale;

import com.google.gson.JsonParser;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/**
 * Measures the memory usage of a real agent whose catalog holds service instances from 1,000 nodes.
 */
final class CatalogMemory {
  static final int OWNERS = 1_000;
  static final String IP = "127.127.0.1";
  private static final long LIMIT_BYTES = 256 << 20;
  private static final int DNS_PORT = 18_600;
  private static final int GOSSIP_PORT = 17_946;
  static final int HTTP_PORT = 18_500;
  static final Duration POLL = Duration.ofMillis(200);
  private static final Duration SETTLE = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /**
   * An agent's resource usage from startup to readiness, and its memory after serving some reads.
   */
  record Joined(
      Duration time,
      Duration cpu,
      long peakBytes,
      long heapBytes,
      long chargedBytes,
      long utilizationPercent) {}

  private CatalogMemory() {}

  /**
   * Starts an agent with the launcher's JVM options and the Helm chart's memory limit, and measures
   * it as it joins the cluster.
   */
  static Joined ofAgent(int instances) throws IOException, WireFormatException {
    InetSocketAddress address = new InetSocketAddress(IP, GOSSIP_PORT);
    try (StandIns standIns = new StandIns(OWNERS + 1, address);
        MemoryCgroup cgroup = new MemoryCgroup(LIMIT_BYTES)) {
      StandInCatalog.attach(standIns, instances / OWNERS, "agent", PeerAddress.of(address));
      long start = System.nanoTime();
      Process agent =
          start(
              cgroup.enclose(
                  "java",
                  "@deploy/launcher/jvm.options",
                  "-jar",
                  "sidecar/target/paceline.jar",
                  "agent",
                  "--node=agent",
                  "--bind=" + IP + ":" + GOSSIP_PORT,
                  "--http=" + IP + ":" + HTTP_PORT,
                  "--dns=" + IP + ":" + DNS_PORT,
                  "--join=" + standIns.seed()));
      try {
        read("/readyz", standIns);
        Duration time = Duration.ofNanos(System.nanoTime() - start);
        Duration cpu = agent.info().totalCpuDuration().orElseThrow();
        standIns.serveUntil(System.nanoTime() + SETTLE.toNanos());
        long heapBytes = OneAmongMany.heapBytes(agent, standIns);
        requireAll(instances, read("/v1/catalog/services", standIns));
        CompletableFuture<Void> reads = CompletableFuture.runAsync(() -> readCatalog(instances));
        while (!reads.isDone()) {
          standIns.serveUntil(System.nanoTime() + POLL.toNanos());
        }
        reads.join();
        String metrics = read("/metrics", standIns);
        if (number(metrics, "paceline_catalog_freshness.*\"current\".*") != 1) {
          throw new IllegalStateException("the agent's catalog is not current");
        }
        long charged = number(metrics, "paceline_heap_share_bytes.*\"replicas\".*");
        long percent = number(metrics, "paceline_heap_share_utilization.*\"replicas\".*");
        return new Joined(time, cpu, peakBytes(agent), heapBytes, charged, percent);
      } finally {
        agent.destroyForcibly().onExit().join();
      }
    }
  }

  /** Queries every tenth service over HTTP and DNS, then requests the whole catalog. */
  private static void readCatalog(int instances) {
    SimpleResolver dns = new SimpleResolver(new InetSocketAddress(IP, DNS_PORT));
    for (int i = 0; i < instances / 10; i += 10) {
      String service = "service-" + i;
      String json = send(request("/v1/health/service/" + service)).join().orElse("[]");
      Name name = Name.fromConstantString(service + ".service.consul.");
      Message query = Message.newQuery(Record.newRecord(name, Type.A, DClass.IN));
      Message response = dns.sendAsync(query).toCompletableFuture().join();
      if (JsonParser.parseString(json).getAsJsonArray().size() != 10
          || response.getSection(Section.ANSWER).isEmpty()) {
        throw new IllegalStateException(service + " lacks instances");
      }
    }
    // The agent may reject these requests because the results are too large, but it must not crash.
    for (String path : List.of("health/state/any", "paceline/health", "paceline/services")) {
      send(request("/v1/" + path)).join();
    }
  }

  private static void requireAll(int instances, String services) {
    long listed =
        JsonParser.parseString(services).getAsJsonObject().keySet().stream()
            .filter(name -> name.startsWith("service-"))
            .count();
    if (listed != instances / 10) {
      throw new IllegalStateException(listed + " services for " + instances + " instances");
    }
  }

  /**
   * Retries a request until it succeeds, keeping the simulated peers responsive in the meantime.
   */
  private static String read(String path, StandIns standIns)
      throws IOException, WireFormatException {
    for (long start = System.nanoTime(); ; requirePatience(start, path)) {
      CompletableFuture<Optional<String>> body = send(request(path));
      do {
        standIns.serveUntil(System.nanoTime() + POLL.toNanos());
      } while (!body.isDone());
      if (body.join().isPresent()) {
        return body.join().orElseThrow();
      }
    }
  }

  static void requirePatience(long startNanos, String what) throws IOException {
    if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
      throw new IOException(what + " did not succeed within " + TIMEOUT);
    }
  }

  static HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + IP + ":" + HTTP_PORT + path))
        .timeout(TIMEOUT);
  }

  /** Sends a request and returns the response body, or empty if the status is not 200. */
  static CompletableFuture<Optional<String>> send(HttpRequest.Builder request) {
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .handle(
            (response, failure) ->
                Optional.ofNullable(response)
                    .filter(it -> it.statusCode() == 200)
                    .map(HttpResponse::body));
  }

  static Process start(List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    return process;
  }

  static long peakBytes(Process process) throws IOException {
    return 1024 * number(Files.readString(Path.of("/proc/" + process.pid() + "/status")), "VmHWM:");
  }

  private static long number(String text, String label) {
    return (long)
        Double.parseDouble(
            Pattern.compile(label + "\\s+(\\d\\S*)")
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
  }
}
