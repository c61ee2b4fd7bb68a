package io.paceline.settings;

import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.ServiceSource;
import io.paceline.consul.merge.SharedServices;

/**
 * How a member uses Consul's servers.
 *
 * @param shared the services that have instances in both catalogs
 * @param register whether the member registers its services, and reports dead peers
 */
public record AgentlessConfig(
    ConsulConfig servers,
    ConsulCatalogConfig reads,
    ServiceSource source,
    SharedServices shared,
    boolean register) {

  /** Whether the member's catalog has Consul's services. A gateway then exports them. */
  public boolean showsConsul() {
    return source != ServiceSource.GOSSIP;
  }
}
