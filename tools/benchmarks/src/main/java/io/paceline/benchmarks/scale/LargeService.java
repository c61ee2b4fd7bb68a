package io.paceline.benchmarks.scale;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.server.UnicastServer;
import io.paceline.simulator.scale.SampleFleet;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.time.Duration;
import java.util.Arrays;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Measures the CPU cost of updating a large service, including the first load balancer pick and DNS
 * queries after each update.
 */
final class LargeService {

  /**
   * The product of the update count and the instance count. Holding it constant keeps the total
   * work, and therefore the JIT warm-up, comparable across service sizes.
   */
  private static final int CHANGES_TIMES_INSTANCES = 1_000_000;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final int TIMEOUT_MILLIS = 60_000;

  /** The mean CPU time of an update plus the next pick, and the server's CPU time per DNS query. */
  record Costs(Duration choice, Duration addressQuery, Duration srvQuery) {}

  private LargeService() {}

  /** Measures a series of updates after an equally long JIT warm-up. */
  static Costs cpuPerChange(int instances) throws IOException {
    SnapshotBuilder builder = new SnapshotBuilder();
    for (int i = 0; i < instances; i++) {
      builder.put(entry(i, 1));
    }
    MemorySource source = new MemorySource();
    try (DefaultServiceCatalog catalog = DefaultServiceCatalog.open(source);
        DatagramSocket client = new DatagramSocket();
        UnicastServer dns =
            UnicastServer.start(DnsConfig.builder().bind("127.0.0.1:0").build(), catalog)) {
      ServiceChooser chooser = ServiceChooser.builder(catalog, "web").build();
      client.connect(dns.address());
      client.setSoTimeout(TIMEOUT_MILLIS);
      int changes = Math.max(1, CHANGES_TIMES_INSTANCES / instances);
      long[] nanos = new long[3];
      for (int change = 0; change < 2 * changes; change++) {
        if (change == changes) {
          Arrays.fill(nanos, 0);
        }
        ServiceEntry changed = entry(change % instances, 2 + change / instances);
        long start = THREADS.getCurrentThreadCpuTime();
        builder.put(changed);
        source.publish(builder.snapshot());
        if (chooser.choose().isEmpty()) {
          throw new IllegalStateException("the chooser has no instance");
        }
        nanos[0] += THREADS.getCurrentThreadCpuTime() - start;
        nanos[1] += serverNanos(client, Type.A);
        nanos[2] += serverNanos(client, Type.SRV);
      }
      return new Costs(
          Duration.ofNanos(nanos[0] / changes),
          Duration.ofNanos(nanos[1] / changes),
          Duration.ofNanos(nanos[2] / changes));
    }
  }

  /**
   * Returns the CPU time that the server spends on one query. The client's time is excluded because
   * its fixed overhead would hide how the server's cost scales.
   */
  private static long serverNanos(DatagramSocket client, int type) throws IOException {
    Record question = Record.newRecord(Name.fromString("web.service.consul."), type, DClass.IN);
    byte[] query = Message.newQuery(question).toWire();
    byte[] response = new byte[512];
    long start = otherThreadsNanos();
    client.send(new DatagramPacket(query, query.length));
    client.receive(new DatagramPacket(response, response.length));
    if (new Message(response).getSection(Section.ANSWER).isEmpty()) {
      throw new IllegalStateException("the service has no instance");
    }
    return otherThreadsNanos() - start;
  }

  private static ServiceEntry entry(int number, int port) {
    NodeEntry node = NodeEntry.builder(SampleFleet.pod(number), "10.0.0.1", "dc1").build();
    return ServiceEntry.of(SampleFleet.instance(number).service("web").port(port).build(), node);
  }

  private static long otherThreadsNanos() {
    return Arrays.stream(THREADS.getAllThreadIds())
        .filter(id -> id != Thread.currentThread().threadId())
        .map(THREADS::getThreadCpuTime)
        .sum();
  }
}
