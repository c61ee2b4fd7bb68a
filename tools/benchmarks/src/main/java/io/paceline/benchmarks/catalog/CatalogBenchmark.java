package io.paceline.benchmarks.catalog;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.source.MemorySource;
import io.paceline.gossip.replication.RecordCodec;
import io.paceline.gossip.wire.WireFormatException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Benchmarks in-memory catalog operations on a replica with 10,000 instances, 1,000 services and
 * 100 owners. Add {@code -prof gc} to see allocations per operation.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class CatalogBenchmark {
  private static final int OWNERS = 100;
  private static final int INSTANCES_PER_OWNER = 100;
  private static final int SERVICES = 1_000;
  private static final long DIGEST_MILLIS = 4_000;

  private final Replica replica = new Replica(0);
  private final Replica changing = new Replica(1);
  private final Predicate<ServiceEntry> filter =
      ServiceFilter.atLeast(HealthStatus.PASSING).and(ServiceFilter.tag("v1"));
  private final ServiceInstance instance = Replica.instance(1, 1, 80);
  private final Bytes encoded = RecordCodec.encode(instance);

  private final MemorySource source = new MemorySource();
  private final CatalogFront catalog = CatalogFront.open(source);
  private int port;

  /** Fills the replica through the protocol itself. */
  @Setup
  public void fill() {
    for (int owner = 1; owner <= OWNERS; owner++) {
      Replica from = owner == 1 ? changing : new Replica(owner);
      from.knows(replica);
      replica.knows(from);
      for (int i = 0; i < INSTANCES_PER_OWNER; i++) {
        int service = (owner * INSTANCES_PER_OWNER + i) % SERVICES;
        from.catalog.register(from.nowNanos, Replica.instance(service, i, 80));
      }
      from.pass(2_000); // no peer reports earlier epochs, so it publishes
      replica.receive(from, from.sent);
      from.sent.clear();
    }
    source.publish(replica.catalog.snapshot());
    int shown = catalog.snapshot().services().stream().mapToInt(v -> v.entries().size()).sum();
    if (shown != OWNERS * INSTANCES_PER_OWNER) {
      throw new IllegalStateException("the replica shows " + shown + " instances");
    }
  }

  @Benchmark
  public ServiceView lookup() {
    return catalog.lookup("service-7");
  }

  @Benchmark
  public List<ServiceEntry> filteredLookup() {
    return catalog.lookup("service-7", filter).entries();
  }

  /** Measures one update end to end: the owner encodes and sends it, and the replica applies it. */
  @Benchmark
  public CatalogSnapshot changeAndApply() {
    port = (port + 1) % 65_536;
    changing.pass(20); // long enough to prevent batching
    changing.catalog.register(changing.nowNanos, Replica.instance(7, 7, port));
    replica.pass(20);
    replica.receive(changing, changing.sent);
    changing.sent.clear();
    replica.sent.clear();
    return replica.catalog.snapshot();
  }

  /** Measures computing and encoding the periodic digest of 10,000 records from 100 owners. */
  @Benchmark
  public int digest() {
    replica.pass(DIGEST_MILLIS);
    int messages = replica.sent.size();
    replica.sent.clear();
    return messages;
  }

  @Benchmark
  public Bytes encode() {
    return RecordCodec.encode(instance);
  }

  @Benchmark
  public ServiceInstance decode() throws WireFormatException {
    return RecordCodec.decode("node-1", "id-1", encoded);
  }
}
