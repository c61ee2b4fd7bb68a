package io.paceline.dns.server;

import com.google.auto.value.AutoValue;
import io.paceline.dns.query.DnsCounters;

/** The counters of a {@link UnicastServer} since startup. Immutable. */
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
        counters.stale.sum(),
        counters.failures.sum(),
        counters.sendsFailed.sum(),
        counters.connections.sum(),
        counters.connectionsRejected.sum(),
        counters.connectionsEvicted.sum(),
        counters.connectionsTimedOut.sum());
  }

  /** Returns the number of messages received over UDP. */
  public abstract long udpQueries();

  /** Returns the number of messages received over TCP. */
  public abstract long tcpQueries();

  /** Returns the number of responses built from cached records. */
  public abstract long cacheHits();

  /** Returns the number of messages ignored because they were too short, or were responses. */
  public abstract long dropped();

  /** Returns the number of FORMERR responses. */
  public abstract long malformed();

  /**
   * Returns the number of REFUSED responses, for a name outside the zones or a class other than IN.
   */
  public abstract long refused();

  /** Returns the number of NXDOMAIN responses. */
  public abstract long nxdomain();

  /** Returns the number of SERVFAIL responses to queries, except those relayed from a recursor. */
  public abstract long servfail();

  /** Returns the number of responses that were truncated to fit. */
  public abstract long truncated();

  /** Returns the number of empty, truncated responses sent because of the rate limit. */
  public abstract long rateLimited();

  /** Returns the number of queries forwarded to recursors. */
  public abstract long forwarded();

  /**
   * Returns the number of responses that were marked as stale, or were SERVFAIL, because the
   * catalog was not current.
   */
  public abstract long stale();

  /**
   * Returns the number of messages that got SERVFAIL or no response because of an internal error.
   * Any value other than 0 indicates a bug.
   */
  public abstract long failures();

  /**
   * Returns the number of UDP responses that the operating system rejected, for example for lack of
   * a route.
   */
  public abstract long sendsFailed();

  /** Returns the number of accepted TCP connections. */
  public abstract long connections();

  /**
   * Returns the number of TCP connections rejected at a limit because no other connection was idle.
   */
  public abstract long connectionsRejected();

  /** Returns the number of idle TCP connections closed at a limit to make room for a new one. */
  public abstract long connectionsEvicted();

  /** Returns the number of TCP connections closed by the idle timeout. */
  public abstract long connectionsTimedOut();
}
