package io.paceline.benchmarks.calls.apps;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import java.util.function.Predicate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationContext;

/**
 * The application of the {@code growth} benchmark. For each input line {@code OPERATION SERVICE},
 * it repeats that operation for a moment, and prints {@code done COUNT}. The Spring Boot starter on
 * the class path determines which registry it uses.
 */
@EnableAutoConfiguration
public final class RepeatedOperations {
  private static final Duration MOMENT = Duration.ofMillis(30);

  private RepeatedOperations() {}

  /** The arguments are Spring properties. {@code own-instances} adds Paceline's Java API. */
  public static void main(String[] args) {
    ApplicationContext context = SpringApplication.run(RepeatedOperations.class, args);
    DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
    Map<String, Predicate<String>> operations = new HashMap<>();
    operations.put("getInstances", service -> !discovery.getInstances(service).isEmpty());
    operations.put("getServices", service -> !discovery.getServices().isEmpty());
    Integer own = context.getEnvironment().getProperty("own-instances", Integer.class);
    if (own != null) {
      operations.putAll(JavaOperations.of(context, own));
    }
    System.out.println("done 0");
    Scanner input = new Scanner(System.in, UTF_8);
    while (input.hasNext()) {
      Predicate<String> operation = requireNonNull(operations.get(input.next()));
      System.out.println("done " + repeat(operation, input.next()));
    }
  }

  private static long repeat(Predicate<String> operation, String service) {
    long end = System.nanoTime() + MOMENT.toNanos();
    long count = 0;
    do {
      // The batches grow, because reading the clock costs more than a lookup.
      for (long batch = 1 + count / 8; batch > 0; batch--, count++) {
        if (!operation.test(service)) {
          throw new IllegalStateException("the operation has found nothing");
        }
      }
    } while (System.nanoTime() - end < 0);
    return count;
  }
}
