package io.paceline.benchmarks.scale;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.selection.ServiceChooser;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.MemorySource;
import io.paceline.dns.DnsServer;
import io.paceline.dns.config.DnsConfig;
import io.paceline.simulator.scale.SampleFleet;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Arrays;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Measures one change of a service, together with the next choice and the next DNS response. */
final class LargeService {
  private static final int CHANGES = 1_000;

  private LargeService() {}

  /** Returns the mean CPU time of all Java threads, after as many changes for the JIT compiler. */
  static Duration cpuPerChange(int instances) throws IOException {
    SnapshotBuilder builder = new SnapshotBuilder();
    for (int i = 0; i < instances; i++) {
      builder.put(entry(i, 1));
    }
    MemorySource source = new MemorySource();
    try (CatalogFront catalog = CatalogFront.open(source);
        DnsServer dns =
            DnsServer.start(DnsConfig.builder().bind("127.0.0.1", 0).build(), catalog)) {
      ServiceChooser chooser = ServiceChooser.builder(catalog, "web").build();
      SimpleResolver resolver = new SimpleResolver(dns.address());
      resolver.setIgnoreTruncation(true);
      Record question = Record.newRecord(Name.fromString("web.service.consul."), Type.A, DClass.IN);
      long start = 0;
      for (int change = 0; change < 2 * CHANGES; change++) {
        start = change == CHANGES ? cpuNanos() : start;
        builder.put(entry(change % instances, 2 + change));
        source.publish(builder.snapshot());
        if (chooser.choose().isEmpty()
            || resolver.send(Message.newQuery(question)).getSection(Section.ANSWER).isEmpty()) {
          throw new IllegalStateException("the service has no instance");
        }
      }
      return Duration.ofNanos((cpuNanos() - start) / CHANGES);
    }
  }

  private static ServiceEntry entry(int number, int port) {
    NodeEntry node = NodeEntry.builder(SampleFleet.pod(number), "10.0.0.1", "dc1").build();
    return ServiceEntry.of(SampleFleet.instance(number).service("web").port(port).build(), node);
  }

  private static long cpuNanos() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    return Arrays.stream(threads.getAllThreadIds()).map(threads::getThreadCpuTime).sum();
  }
}
