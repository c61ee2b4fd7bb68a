package io.paceline.catalog.registry.local;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.HealthCheck;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The pending state of a registry during a change. Nothing is published until the whole change is
 * accepted. Only for use within {@link ManagedRegistry#change}.
 */
public interface RegistryDraft {
  // Reading.

  /** Returns all services in the order of their first registration, without the node. */
  List<RegisteredService> services();

  /** Returns the service with the given ID, or the node for {@link RegisteredService#NODE}. */
  Optional<RegisteredService> service(String id);

  /**
   * Returns the previous registration of this instance: the one with the same ID, service name and
   * origin. Only carry checks over from that registration, because any other with this ID has a
   * different owner.
   */
  Optional<RegisteredService> predecessor(ServiceInstance instance);

  // Services.

  /**
   * See {@link ManagedRegistry#register(ServiceInstance, List)}. If the previous registration was
   * in maintenance mode, the service stays in it.
   */
  void register(ServiceInstance instance, List<HealthCheck> checks);

  /**
   * Sets the ACL token for writing, updating and removing a service in Consul. It overrides the
   * member's token. Registering the service again drops the token.
   */
  void setToken(String id, ServiceToken token);

  /** See {@link ManagedRegistry#update}. */
  void update(String id, UnaryOperator<ServiceInstance> change);

  /**
   * Drains a service whose process is about to stop, and that may not register itself when it
   * starts again. Unlike {@link ManagedRegistry#drain}, this drain ends automatically when the
   * service recovers from being critical, or after the given time. The drain is not stored.
   */
  void drainUntilRestart(String id, Duration time);

  /** See {@link ManagedRegistry#deregister}. */
  boolean deregister(String id);

  // Service and node checks, and maintenance.

  /** Adds a check, or replaces the check with the same id. */
  void putCheck(String serviceId, HealthCheck check);

  /** Removes a local check; returns whether it existed. */
  boolean removeCheck(String serviceId, String checkId);

  /**
   * Puts a service or the node into maintenance mode. The affected services are critical until
   * {@link #endMaintenance}. Node maintenance affects all of the node's services, including those
   * that are registered later.
   *
   * @param reason the reason to show to operators, which may be empty
   */
  void beginMaintenance(String serviceId, String reason);

  /** Ends maintenance mode, if it is enabled. */
  void endMaintenance(String serviceId);
}
