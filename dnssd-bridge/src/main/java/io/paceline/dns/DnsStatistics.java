package io.paceline.dns;

import com.google.auto.value.AutoValue;
import io.paceline.dns.query.DnsCounters;

/** The counters of a {@link DnsServer} since its start. Immutable. */
@AutoValue
public abstract class DnsStatistics {

  DnsStatistics() {}

  static DnsStatistics of(DnsCounters counters) {
    return new AutoValue_DnsStatistics(
        counters.udpQueries.sum(),
        counters.tcpQueries.sum(),
        counters.cacheHits.sum(),
        counters.dropped.sum(),
        counters.malformed.sum(),
        counters.refused.sum(),
        counters.nxdomain.sum(),
        counters.servfail.sum(),
        counters.truncated.sum(),
        counters.rateLimited.sum(),
        counters.forwarded.sum(),
        counters.updates.sum(),
        counters.updatesRejected.sum(),
        counters.stale.sum(),
        counters.failures.sum(),
        counters.sendsFailed.sum(),
        counters.tlsHandshakes.sum(),
        counters.tlsHandshakesFailed.sum(),
        counters.connections.sum(),
        counters.connectionsRejected.sum(),
        counters.connectionsEvicted.sum(),
        counters.connectionsTimedOut.sum());
  }

  /** Messages received over UDP. */
  public abstract long udpQueries();

  /** Messages received over TCP, with or without TLS. */
  public abstract long tcpQueries();

  /** Responses built from cached records. */
  public abstract long cacheHits();

  /** Messages ignored because they were too short or were responses. */
  public abstract long dropped();

  /** FORMERR responses. */
  public abstract long malformed();

  /** REFUSED responses: the name is outside the zones, or the class is not IN. */
  public abstract long refused();

  /** NXDOMAIN responses. */
  public abstract long nxdomain();

  /** SERVFAIL responses to queries, except those relayed from a recursor. */
  public abstract long servfail();

  /** Responses that were truncated to fit. */
  public abstract long truncated();

  /** Responses dropped or emptied by the rate limit. */
  public abstract long rateLimited();

  /** Queries forwarded to recursors. */
  public abstract long forwarded();

  /** Updates that were applied. */
  public abstract long updates();

  /** Updates and signed queries that a server with update keys rejected. */
  public abstract long updatesRejected();

  /** Responses that were marked as stale, or were SERVFAIL, because the catalog was not current. */
  public abstract long stale();

  /**
   * Messages that got SERVFAIL or no response because of an internal error; anything but 0 is a
   * bug.
   */
  public abstract long failures();

  /** UDP responses that the operating system rejected, for example for lack of a route. */
  public abstract long sendsFailed();

  /** Completed TLS handshakes, full or resumed. */
  public abstract long tlsHandshakes();

  /** TLS handshakes that were invalid, abandoned or too slow. */
  public abstract long tlsHandshakesFailed();

  /** Accepted TCP connections, with or without TLS. */
  public abstract long connections();

  /** TCP connections rejected at a limit, because no other one was idle. */
  public abstract long connectionsRejected();

  /** Idle TCP connections closed at a limit, to make room for a new one. */
  public abstract long connectionsEvicted();

  /** TCP connections closed by the idle timeout. */
  public abstract long connectionsTimedOut();
}
