package io.paceline.simulator.balancing;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.balancer.Balancer;
import io.paceline.catalog.internal.balancer.CallAttempt;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.MemorySource;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Wraps Paceline's production balancer with default settings, and reports call outcomes to it as a
 * client adapter would.
 */
final class ChooserBalancer implements CallBalancer {
  private static final String SERVICE = "orders";

  private final Balancer chooser;
  private Instant time = Instant.EPOCH;

  ChooserBalancer(ServiceCatalog catalog, String caller) {
    chooser =
        Balancer.of(
            ServiceChooser.builder(catalog, SERVICE).caller(caller).clock(() -> time).build());
  }

  /** Returns a catalog that never changes. An instance's port is its index plus one. */
  static DefaultServiceCatalog catalog(int instances) {
    SnapshotBuilder snapshot = new SnapshotBuilder();
    for (int i = 0; i < instances; i++) {
      String name = String.format(Locale.ROOT, "node-%03d", i);
      NodeEntry node = NodeEntry.builder(name, "192.0.2.1", "dc1").build();
      snapshot.putNode(node);
      snapshot.put(
          ServiceEntry.of(InstanceBuilder.of(SERVICE).node(name).port(i + 1).build(), node));
    }
    MemorySource source = new MemorySource();
    source.publish(snapshot.snapshot());
    return DefaultServiceCatalog.open(source);
  }

  @Override
  public Pick begin(double now) {
    advanceTo(now);
    return new ReportedPick(chooser.choose().orElseThrow().begin());
  }

  private void advanceTo(double now) {
    time = Instant.EPOCH.plusNanos((long) (now * 1e9));
  }

  private final class ReportedPick implements Pick {
    private final CallAttempt attempt;

    ReportedPick(CallAttempt attempt) {
      this.attempt = attempt;
    }

    @Override
    public int instance() {
      return attempt.entry().port() - 1;
    }

    @Override
    public @Nullable Pick end(int status, double now) {
      advanceTo(now);
      switch (status) {
        case SimulatedInstance.REFUSED -> attempt.end(CallOutcome.CONNECT_FAILURE);
        case SimulatedInstance.NO_RESPONSE -> attempt.end(CallOutcome.NO_RESPONSE);
        default -> attempt.end(status);
      }
      return attempt.retry().map(ReportedPick::new).orElse(null);
    }
  }
}
