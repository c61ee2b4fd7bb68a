package app;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts watches and a health check within a span, and prints which of them still run in its trace
 * later. It needs OpenTelemetry's agent. The argument is a Consul server address.
 */
public final class Traced {
  private final Map<String, CompletableFuture<Boolean>> isTraced = new TreeMap<>();

  public static void main(String[] args) throws Exception {
    new Traced().run(args[0]);
  }

  private void run(String consul) throws Exception {
    Paceline reader = Paceline.builder().advertise("127.0.0.1").consul(consul).start();
    reader.awaitConsul(reader.register("shop", 8080), Duration.ofMinutes(2));
    Paceline alone;
    Span request = GlobalOpenTelemetry.getTracer("app").spanBuilder("request").startSpan();
    try (Scope scope = request.makeCurrent()) {
      ForkJoinPool.commonPool().execute(probe("an ordinary task"));
      watchConsul(reader);
      registerCheck(reader);
      alone = startAlone();
    } finally {
      request.end();
    }
    try (reader;
        alone;
        Paceline writer =
            Paceline.builder().node("writer").advertise("127.0.0.1").consul(consul).start()) {
      writer.register("billing", 8080);
      for (var entry : isTraced.entrySet()) {
        boolean traced = entry.getValue().get(2, TimeUnit.MINUTES);
        System.out.println(entry.getKey() + (traced ? " is traced" : " is not traced"));
      }
    }
  }

  /** Returns a task that records whether its first run is in a trace. */
  private Runnable probe(String name) {
    CompletableFuture<Boolean> traced = new CompletableFuture<>();
    isTraced.put(name, traced);
    return () -> traced.complete(Span.current().getSpanContext().isValid());
  }

  private void watchConsul(Paceline member) {
    Runnable probe = probe("a Consul watch");
    member
        .catalog()
        .watch(
            "billing",
            view -> {
              if (!view.isEmpty()) {
                probe.run();
              }
            });
  }

  private void registerCheck(Paceline member) {
    Runnable probe = probe("a health check");
    AtomicInteger runs = new AtomicInteger();
    var check =
        HealthCheck.callback(
            () -> {
              if (runs.incrementAndGet() == 3) {
                probe.run();
              }
              return CheckResult.PASSING;
            });
    member.register(
        ServiceInstance.builder("cart").port(8081).build(),
        check.interval(Duration.ofMillis(100)).build());
  }

  /** Nothing listens at the seed, so the gossip engine's timer ends the loading. */
  private Paceline startAlone() throws IOException {
    Runnable probe = probe("a gossip watch");
    Paceline member = Paceline.builder().bind("127.0.0.1:0").join("127.0.0.1:7999").start();
    member
        .catalog()
        .watchAll(
            snapshot -> {
              if (!snapshot.freshness().isUnknown()) {
                probe.run();
              }
            });
    return member;
  }
}
