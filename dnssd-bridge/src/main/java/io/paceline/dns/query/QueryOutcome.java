package io.paceline.dns.query;

import io.paceline.catalog.Freshness;
import io.paceline.dns.resolve.HostQuery;
import io.paceline.dns.wire.DnsQuery;
import io.paceline.dns.wire.WireBuffer;
import io.paceline.dns.zone.ServiceLoads;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The result of the {@link QueryProcessor} for one message. */
public sealed interface QueryOutcome {
  /**
   * The response is ready.
   *
   * @param response the encoded response, including the length prefix if it is sent over TCP. It is
   *     valid until the processor's next call
   */
  record Answered(WireBuffer response) implements QueryOutcome {}

  /** No response is sent, because the message is not a query. */
  record Dropped() implements QueryOutcome {}

  /** The response needs work that the processor cannot do. */
  sealed interface Deferred extends QueryOutcome {
    /** The parsed query. It belongs to this outcome, so no other message may be read into it. */
    DnsQuery query();
  }

  /**
   * The name is outside our zones, so a recursor must answer.
   *
   * @param freshness stale or unknown if this is a reverse name that the catalog may be missing
   */
  record Forwarded(DnsQuery query, Freshness freshness) implements Deferred {}

  /** The query must wait until the catalog has loaded the service. */
  record AwaitsLoad(DnsQuery query, ServiceLoads loads, CompletableFuture<Void> loaded)
      implements Deferred {}

  /** The response refers to host names that must be resolved first. */
  record AwaitsHosts(DnsQuery query, Set<HostQuery> missing) implements Deferred {}
}
