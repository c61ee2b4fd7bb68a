package io.paceline.benchmarks.scale;

import com.google.gson.Gson;
import io.paceline.catalog.ServiceInstance;
import io.paceline.simulator.scale.SampleFleet;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Measures the memory usage of a single Consul server, with no clients, holding the same catalog as
 * {@link CatalogMemory}.
 */
final class ConsulMemory {
  /** Consul allows 64 operations per transaction, and each instance needs up to three. */
  private static final int INSTANCES_PER_TRANSACTION = 20;

  private ConsulMemory() {}

  /** Grows the catalog to each size and returns the server's peak resident memory at that point. */
  static List<Long> peakBytes(List<Integer> sizes) throws IOException, InterruptedException {
    Path data = Files.createTempDirectory("consul");
    Process server =
        CatalogMemory.start(
            List.of(
                System.getProperty("consul", "consul"),
                "agent",
                "-server",
                "-bootstrap",
                "-data-dir=" + data,
                "-bind=" + CatalogMemory.IP,
                "-client=" + CatalogMemory.IP,
                "-http-port=" + CatalogMemory.HTTP_PORT,
                "-hcl=disable_update_check=true"));
    try {
      long start = System.nanoTime();
      while (CatalogMemory.send(CatalogMemory.request("/v1/catalog/nodes")).join().isEmpty()) {
        CatalogMemory.requirePatience(start, "the start of Consul");
        Thread.sleep(CatalogMemory.POLL.toMillis());
      }
      List<Long> peaks = new ArrayList<>();
      int registered = 0;
      for (int size : sizes) {
        for (; registered < size; registered += INSTANCES_PER_TRANSACTION) {
          register(registered);
        }
        peaks.add(CatalogMemory.peakBytes(server));
      }
      return peaks;
    } finally {
      server.destroyForcibly().waitFor();
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  private static void register(int first) throws IOException {
    List<Object> operations = new ArrayList<>();
    for (int number = first; number < first + INSTANCES_PER_TRANSACTION; number++) {
      String node = SampleFleet.pod(number % CatalogMemory.OWNERS);
      ServiceInstance instance = SampleFleet.instance(number).build();
      String id = instance.id();
      String address = instance.address().orElseThrow();
      if (number < CatalogMemory.OWNERS) {
        operations.add(set("Node", Map.of("Node", node, "Address", address)));
      }
      Map<String, Object> service =
          Map.of(
              "ID",
              id,
              "Service",
              instance.service(),
              "Address",
              address,
              "Port",
              instance.port(),
              "Tags",
              instance.tags(),
              "Meta",
              instance.meta());
      operations.add(Map.of("Service", Map.of("Verb", "set", "Node", node, "Service", service)));
      operations.add(
          set("Check", Map.of("Node", node, "CheckID", id, "ServiceID", id, "Status", "passing")));
    }
    var body = HttpRequest.BodyPublishers.ofString(new Gson().toJson(operations));
    if (CatalogMemory.send(CatalogMemory.request("/v1/txn").PUT(body)).join().isEmpty()) {
      throw new IOException("Consul rejected the batch starting at instance " + first);
    }
  }

  private static Object set(String kind, Object value) {
    return Map.of(kind, Map.of("Verb", "set", kind, value));
  }
}
