package io.paceline.catalog.internal.registry;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.HealthCheck;
import java.util.List;
import java.util.Optional;

/**
 * A local service, as held by the registry and stored in the data directory. The node itself is
 * represented as a service under {@link #NODE}: it has checks but is not published. Immutable.
 */
public interface RegisteredService {
  /** The special service ID that refers to the node itself. */
  String NODE = "";

  /** The start of the ID of the check that makes a service a lease. The service's ID follows. */
  String LEASE_CHECK_PREFIX = "_lease:";

  /**
   * The maximum number of local checks per service. The number is limited because all results must
   * fit in the service's record.
   */
  int MAX_CHECKS = 24;

  /** The maximum number of local node checks; each is copied into every service. */
  int MAX_NODE_CHECKS = 24;

  /** Returns the service's id, or {@link #NODE}. */
  String key();

  /** Returns the instance, including its latest check results. Node checks are not included. */
  ServiceInstance instance();

  /** Returns the checks that run locally. */
  List<HealthCheck> checks();

  /** Returns the check with the given ID, if it runs locally. */
  default Optional<HealthCheck> check(String id) {
    return checks().stream().filter(check -> check.id().equals(id)).findFirst();
  }

  /**
   * Returns the service-specific Consul token, if any. See {@link RegistryTransaction#setToken}.
   */
  Optional<ServiceToken> token();
}
