package io.paceline.dns;

import io.paceline.service.selection.Locality;
import io.paceline.service.selection.RoundTrips;
import io.paceline.service.selection.SelectionPolicy;
import java.util.function.Function;

/**
 * Which instances of a service are returned, and how often each comes first. DNS uses the same
 * selector as the Java API, so both prefer the same instances. The policies' health filter is
 * restricted by {@link AnswerSettings#onlyPassing}.
 *
 * <p>A policy that prefers short round trips or chooses a subset depends on the client: the member
 * that has the sender's address, or one in the client subnet that the query carries (RFC 7871).
 * Such responses are cached only for queries from this host.
 *
 * @param consul for Consul's names. By default instances of suspect members are included, as in
 *     Consul
 * @param browsing for browsing domains, where it decides what is listed; an instance that a client
 *     has found before still resolves by name as long as it is healthy
 * @param zone the failure domain of this server and its clients, for {@link Locality#SAME_ZONE};
 *     empty if unknown
 * @param roundTrips the round-trip times from the named member to other nodes, for {@link
 *     Locality#SHORTEST_ROUND_TRIP}. Must be non-blocking and thread-safe
 */
public record SelectionSettings(
    SelectionPolicy consul,
    SelectionPolicy browsing,
    String zone,
    Function<String, RoundTrips> roundTrips) {
  /**
   * Applies health, drain, weight and warm-up in all zones, and suspicion only in browsing domains.
   */
  public static final SelectionSettings DEFAULT =
      new SelectionSettings(
          SelectionPolicy.DEFAULT.withSuspectsEjected(false),
          SelectionPolicy.DEFAULT,
          "",
          member -> RoundTrips.UNKNOWN);

  boolean dependsOnSource() {
    return dependsOnSource(consul) || dependsOnSource(browsing);
  }

  private static boolean dependsOnSource(SelectionPolicy policy) {
    return policy.locality() == Locality.SHORTEST_ROUND_TRIP || policy.subsetMax() > 0;
  }
}
