package io.paceline.internal.wiring;

import static io.paceline.gossip.internal.metrics.MetricFamily.counter;

import io.paceline.dns.internal.query.DnsCounters;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.internal.metrics.MetricFamily;
import java.util.List;

/** Exposes the DNS server's counters as metrics. */
final class DnsMetrics {
  private static final MetricFamily QUERIES =
      counter("paceline.dns.queries", "DNS messages that were received.")
          .tag("transport", "udp", "tcp");
  private static final MetricFamily ERRORS =
      counter(
              "paceline.dns.errors",
              "Error responses to queries, except those that were relayed from a recursor.")
          .tag("rcode", "formerr", "servfail", "nxdomain", "refused");
  private static final MetricFamily CACHE_HITS =
      counter("paceline.dns.cache.hits", "Responses that were built from cached records.");
  private static final MetricFamily FORWARDED =
      counter("paceline.dns.forwarded", "Queries that were forwarded to a recursor.");
  private static final MetricFamily STALE =
      counter(
          "paceline.dns.stale",
          "Queries that got a stale answer or SERVFAIL because the catalog was not current.");
  private static final MetricFamily TRUNCATED =
      counter(
          "paceline.dns.truncated", "Responses that were truncated because they were too large.");
  private static final MetricFamily DROPPED =
      counter(
          "paceline.dns.dropped",
          "Messages that were ignored because they were too short or were responses rather"
              + " than queries.");
  private static final MetricFamily RATE_LIMITED =
      counter("paceline.dns.rate.limited", "Responses truncated because of the rate limit.");
  private static final MetricFamily SENDS_FAILED =
      counter(
          "paceline.dns.sends.failed",
          "UDP responses that the operating system could not send, for example because there was"
              + " no route to the client.");
  private static final MetricFamily BUGS =
      counter(
          "paceline.dns.internal.errors",
          "Messages that could not be processed because of a bug in Paceline.");
  private static final MetricFamily CONNECTIONS =
      counter(
              "paceline.dns.connections",
              "TCP connections. When a connection limit is reached, the server evicts an idle"
                  + " connection. If none is idle, it rejects the new connection.")
          .tag("event", "accepted", "rejected", "evicted", "timed_out");

  private DnsMetrics() {}

  static List<Metric> of(DnsCounters dns) {
    return List.of(
        QUERIES.of(dns.udpQueries.sum(), "udp"),
        QUERIES.of(dns.tcpQueries.sum(), "tcp"),
        ERRORS.of(dns.malformed.sum(), "formerr"),
        ERRORS.of(dns.servfail.sum(), "servfail"),
        ERRORS.of(dns.nxdomain.sum(), "nxdomain"),
        ERRORS.of(dns.refused.sum(), "refused"),
        CACHE_HITS.of(dns.cacheHits.sum()),
        FORWARDED.of(dns.forwarded.sum()),
        STALE.of(dns.stale.sum()),
        TRUNCATED.of(dns.truncated.sum()),
        DROPPED.of(dns.dropped.sum()),
        RATE_LIMITED.of(dns.rateLimited.sum()),
        SENDS_FAILED.of(dns.sendsFailed.sum()),
        BUGS.of(dns.failures.sum()),
        CONNECTIONS.of(dns.connections.sum(), "accepted"),
        CONNECTIONS.of(dns.connectionsRejected.sum(), "rejected"),
        CONNECTIONS.of(dns.connectionsEvicted.sum(), "evicted"),
        CONNECTIONS.of(dns.connectionsTimedOut.sum(), "timed_out"));
  }
}
