package io.paceline.kubernetes;

import java.time.Duration;

/**
 * Timeouts and intervals for pod registration. Only tests change them.
 *
 * @param watch how long a watch lasts, in whole seconds; renewing it verifies that the server is up
 * @param request the timeout for connecting, opening a watch and creating an event
 * @param list the timeout per list page, which matches the API server's own. A large cluster may
 *     need 30 s, and the first request also loads the client's classes
 * @param firstList how long startup waits for the first list, in the cases where it waits at all
 * @param grace how long the API server may be down before the services are marked as unknown
 * @param backoffMax the maximum delay between list attempts
 * @param retry the retry delay for a rejected registration, a failed event or a failed probe of
 *     this node's kubelet
 * @param overlap how long an agent keeps the instances that another agent has taken over
 * @param handOver how long an agent waits for a stand-in during shutdown
 */
record PodTimes(
    Duration watch,
    Duration request,
    Duration list,
    Duration firstList,
    Duration grace,
    Duration backoffMax,
    Duration retry,
    Duration overlap,
    Duration handOver) {
  static final PodTimes DEFAULT =
      new PodTimes(
          Duration.ofSeconds(15),
          Duration.ofSeconds(10),
          Duration.ofSeconds(60),
          Duration.ofSeconds(10),
          Duration.ofSeconds(5),
          Duration.ofSeconds(5),
          Duration.ofSeconds(30),
          Duration.ofSeconds(1),
          Duration.ofSeconds(6));
}
