package io.paceline.sidecar.agent;

import io.paceline.catalog.selection.Locality;
import io.paceline.catalog.selection.RoundTrips;
import io.paceline.dns.config.ClientLimits;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.DnsTlsConfig;
import io.paceline.dns.config.RecursorConfig;
import io.paceline.dns.config.ResponseConfig;
import io.paceline.dns.config.SelectionConfig;
import io.paceline.dns.config.TtlConfig;
import io.paceline.dns.config.UpdateConfig;
import io.paceline.sidecar.secrets.KeyFileException;
import io.paceline.sidecar.secrets.TlsFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The settings of the DNS server.
 *
 * @param bind listen address, UDP and TCP; port 0 selects a free port
 * @param tls the settings of DNS over TLS
 * @param domain the zone with Consul's names
 * @param alternativeDomain an alternative name of the zone
 * @param ttls how long records may be cached
 * @param responses which records a response contains
 * @param near whether to prefer instances with a short round trip to the querying member
 * @param allowStale whether to respond while the catalog's source is unreachable; by default true
 *     unless reads from Consul are consistent
 * @param maxStale how long to serve stale data
 * @param recursors resolvers for names outside the zones
 * @param updates keys and the default lease for DNS UPDATE
 * @param updateKeyFiles the source of those keys, for a reload
 * @param clientLimits limits on TCP connections and the UDP response rate
 */
public record DnsSettings(
    InetSocketAddress bind,
    Optional<DnsTlsConfig> tls,
    String domain,
    Optional<String> alternativeDomain,
    TtlConfig ttls,
    ResponseConfig responses,
    boolean near,
    Optional<Boolean> allowStale,
    Duration maxStale,
    RecursorConfig recursors,
    UpdateConfig updates,
    List<Path> updateKeyFiles,
    ClientLimits clientLimits) {

  /**
   * The DNS server's configuration, except for the {@link #selection}.
   *
   * @param staleByDefault the default for {@link #allowStale}
   * @throws IllegalArgumentException naming the invalid value and the rule
   */
  DnsConfig.Builder config(String datacenter, String node, boolean staleByDefault)
      throws KeyFileException {
    DnsConfig.Builder config =
        DnsConfig.builder()
            .bind(bind)
            .eventLoops(1)
            .domain(domain)
            .datacenter(datacenter)
            .node(node)
            .ttls(ttls)
            .responses(responses)
            .allowStale(allowStale.orElse(staleByDefault))
            .maxStale(maxStale)
            .recursors(recursors)
            .updates(updates)
            .clientLimits(clientLimits);
    alternativeDomain.ifPresent(config::alternativeDomain);
    if (tls.isPresent()) {
      new TlsFiles(tls.get().certificateFile(), tls.get().keyFile())
          .read(); // before any port is bound
      config.tls(tls.get());
    }
    return config;
  }

  /**
   * A client that is not a member has no coordinate, so all instances count as near.
   *
   * @param roundTrips the round-trip times from the named member
   */
  SelectionConfig selection(Function<String, RoundTrips> roundTrips) {
    SelectionConfig plain = SelectionConfig.builder().build();
    Locality locality = near ? Locality.SHORTEST_ROUND_TRIP : Locality.ANYWHERE;
    return plain.toBuilder()
        .consul(plain.consul().toBuilder().locality(locality).build())
        .browsing(plain.browsing().toBuilder().locality(locality).build())
        .roundTrips(roundTrips)
        .build();
  }
}
