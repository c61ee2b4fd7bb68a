package io.paceline.benchmarks.balancer;

import io.paceline.catalog.ServiceInstance;
import io.paceline.testing.differential.Deployment;
import java.util.List;
import java.util.stream.IntStream;

/** The instances that the pick benchmarks choose from. */
final class Instances {
  /**
   * The number of in-flight requests per instance. No instance is ever idle, so a least-loaded pick
   * cannot stop at its first candidate.
   */
  static final int IN_FLIGHT_EACH = 2;

  /** A tag carried by two thirds of the instances. */
  static final String TAG = "blue";

  private Instances() {}

  static List<ServiceInstance> create(int count) {
    return IntStream.range(0, count).mapToObj(Instances::instance).toList();
  }

  private static ServiceInstance instance(int index) {
    return ServiceInstance.builder(Deployment.SERVICE)
        .id("orders-" + index)
        .address("127.0.0.1")
        .port(10_000 + index)
        .tags(List.of(index % 3 == 0 ? "green" : TAG))
        .build();
  }
}
