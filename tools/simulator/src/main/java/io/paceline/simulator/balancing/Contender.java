package io.paceline.simulator.balancing;

import io.paceline.catalog.ServiceCatalog;
import java.util.EnumSet;
import java.util.List;
import java.util.random.RandomGenerator;

/** The balancers under comparison. */
enum Contender {
  PACELINE("Paceline"),
  ROUND_ROBIN("round robin"),
  LEAST_REQUESTS("least requests"),
  PEAK_EWMA("peak EWMA"),
  OUTLIER_DETECTION("Envoy's outlier detection"),
  /** A second round robin with different starting points, used to measure the noise level. */
  CONTROL("round robin again");

  final String title;

  Contender(String title) {
    this.title = title;
  }

  /** Returns all contenders but the control. */
  static List<Contender> distinct() {
    return List.copyOf(EnumSet.complementOf(EnumSet.of(CONTROL)));
  }

  /** Creates a balancer for a single caller. */
  CallBalancer create(ServiceCatalog catalog, int instances, RandomGenerator random) {
    return switch (this) {
      case PACELINE -> new ChooserBalancer(catalog, "caller-" + random.nextLong());
      case ROUND_ROBIN, CONTROL -> new RoundRobinBalancer(instances, random);
      case LEAST_REQUESTS -> new LeastRequestsBalancer(instances, random);
      case PEAK_EWMA -> new PeakEwmaBalancer(instances, random);
      case OUTLIER_DETECTION -> new OutlierDetectionBalancer(instances, random);
    };
  }
}
