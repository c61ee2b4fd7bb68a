package io.paceline.kubernetes;

import java.time.Duration;

/**
 * The timers, which only tests change.
 *
 * @param watch how long a watch lasts, in whole seconds; the next one shows that the server lives
 * @param request the time limit of connecting, of opening a watch and of creating an event
 * @param list the time limit of a page of the list, which is the API server's own. A large cluster
 *     may need 30 s for it, and the first one includes loading the client's classes
 * @param firstList how long a start waits for the first list, if it has to
 * @param grace how long the API server may fail before the services are marked as unknown
 * @param backoffMax the longest pause between two attempts to list
 * @param retry the pause before a refused registration, a failed event or a failed probe of this
 *     node's kubelet is repeated
 * @param overlap how long an agent keeps the instances that another agent has taken over
 * @param handOver how long an agent that stops waits for a stand-in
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
