package io.paceline.sidecar.agent;

import io.paceline.dns.DnsStatistics;
import io.paceline.gossip.cluster.Metric;
import java.util.List;
import java.util.Map;

/** The counters of the DNS server as metrics; {@code docs/reference/metrics.md} lists them. */
final class DnsMetrics {
  private DnsMetrics() {}

  static List<Metric> of(DnsStatistics dns) {
    return List.of(
        counter("queries", "transport", "udp", dns.udpQueries()),
        counter("queries", "transport", "tcp", dns.tcpQueries()),
        counter("errors", "rcode", "formerr", dns.malformed()),
        counter("errors", "rcode", "servfail", dns.servfail()),
        counter("errors", "rcode", "nxdomain", dns.nxdomain()),
        counter("errors", "rcode", "refused", dns.refused()),
        counter("cache.hits", dns.cacheHits()),
        counter("forwarded", dns.forwarded()),
        counter("stale", dns.stale()),
        counter("truncated", dns.truncated()),
        counter("dropped", dns.dropped()),
        counter("rate.limited", dns.rateLimited()),
        counter("sends.failed", dns.sendsFailed()),
        counter("bugs", dns.failures()),
        counter("updates", "result", "applied", dns.updates()),
        counter("updates", "result", "rejected", dns.updatesRejected()),
        counter("connections", "event", "accepted", dns.connections()),
        counter("connections", "event", "rejected", dns.connectionsRejected()),
        counter("connections", "event", "evicted", dns.connectionsEvicted()),
        counter("connections", "event", "timed_out", dns.connectionsTimedOut()),
        counter("tls.handshakes", "result", "completed", dns.tlsHandshakes()),
        counter("tls.handshakes", "result", "failed", dns.tlsHandshakesFailed()));
  }

  private static Metric counter(String name, long count) {
    return Metric.of("paceline.dns." + name, Map.of(), Metric.Kind.COUNTER, count);
  }

  private static Metric counter(String name, String tag, String value, long count) {
    return Metric.of("paceline.dns." + name, Map.of(tag, value), Metric.Kind.COUNTER, count);
  }
}
