package io.paceline.catalog.registry;

import io.paceline.catalog.ServiceInstance;
import java.util.List;
import java.util.Optional;

/**
 * A local service, as held by the registry and stored in the data directory. The node itself is
 * represented as a service under {@link #NODE}: it has checks but is not published. Immutable.
 */
public interface RegisteredService {
  /** Stands for the node where the id of a service is expected. */
  String NODE = "";

  /** The limit of local checks per service; their results must fit in its record. */
  int CHECKS_MAX = 24;

  /** The limit of local node checks; each is copied into every service. */
  int NODE_CHECKS_MAX = 24;

  /** The service's id, or {@link #NODE}. */
  String key();

  /** The instance with the last result of each check, except for node checks. */
  ServiceInstance instance();

  /** The checks that run locally. */
  List<HealthCheck> checks();

  /** Its own token for Consul; see {@link RegistryDraft#setToken}. */
  Optional<ServiceToken> token();
}
