package io.paceline.settings;

import io.paceline.consul.config.ServiceSource;
import io.paceline.consul.merge.SharedServices;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulCatalogConfig;
import java.time.Duration;
import java.util.Map;

/**
 * How a member uses the Consul servers.
 *
 * @param shared the services that have instances in both catalogs
 * @param register whether the member registers its services, and reports dead peers
 * @param sessionTtl the TTL of the member's liveness session
 * @param needsDatacenter whether the member's datacenter must match that of the servers. This is
 *     false if the datacenter is not configured, and neither gossip nor DNS uses it
 */
public record AgentlessConfig(
    ClientConfig servers,
    ConsulCatalogConfig reads,
    ServiceSource source,
    SharedServices shared,
    boolean register,
    Duration sessionTtl,
    boolean needsDatacenter,
    Map<String, String> nodeMeta,
    Map<String, String> taggedAddresses) {

  /** Returns whether the member's catalog has Consul's services. If so, a gateway exports them. */
  public boolean showsConsul() {
    return source != ServiceSource.GOSSIP;
  }
}
