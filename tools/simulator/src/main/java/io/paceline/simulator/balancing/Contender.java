package io.paceline.simulator.balancing;

import io.paceline.catalog.ServiceCatalog;
import java.util.EnumSet;
import java.util.List;
import java.util.random.RandomGenerator;

/** The balancers that are compared. */
enum Contender {
  PACELINE("Paceline"),
  ROUND_ROBIN("round robin"),
  LEAST_REQUESTS("least requests"),
  PEAK_EWMA("peak EWMA"),
  OUTLIER_DETECTION("Envoy's outlier detection"),
  /** A second round robin, which begins at other instances. Its differences are the noise. */
  CONTROL("round robin again");

  final String title;

  Contender(String title) {
    this.title = title;
  }

  /** Returns all contenders but the control. */
  static List<Contender> distinct() {
    return List.copyOf(EnumSet.complementOf(EnumSet.of(CONTROL)));
  }

  /** Returns the balancer of one caller. */
  CallBalancer create(ServiceCatalog catalog, int instances, RandomGenerator random) {
    return switch (this) {
      case PACELINE -> new ChooserBalancer(catalog, "caller-" + random.nextLong());
      case ROUND_ROBIN, CONTROL -> new RoundRobinRival(instances, random);
      case LEAST_REQUESTS -> new LeastRequestsRival(instances, random);
      case PEAK_EWMA -> new PeakEwmaRival(instances, random);
      case OUTLIER_DETECTION -> new OutlierDetectionRival(instances, random);
    };
  }
}
