package io.paceline;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.Acknowledgements;

/**
 * An instance that {@link Paceline#register} has registered. To stop its server without a failed
 * call, close this first and stop the server afterwards. You need not close it if the instance runs
 * until {@link Paceline#close}, which drains all instances.
 *
 * <p>A registration ends when it is closed, when a later call of {@code register} replaces its
 * instance, or when its ID is deregistered or given to another service. Its methods then do
 * nothing. Safe for use by many threads.
 */
public final class ServiceRegistration implements AutoCloseable {
  private final OpenRegistrations owner;
  private final ServiceInstance instance;

  ServiceRegistration(OpenRegistrations owner, ServiceInstance instance) {
    this.owner = owner;
    this.instance = instance;
  }

  /** Returns the instance's ID, by which {@link Paceline#registry} changes it. */
  public String id() {
    return instance.id();
  }

  ServiceInstance instance() {
    return instance;
  }

  /**
   * Tells callers to send the instance no new calls, and blocks until they know, for at most {@link
   * Acknowledgements#TIME_LIMIT}. If all instances of the service are draining, it still gets calls
   * for 30 seconds. It stays registered, and drains until it is registered again.
   *
   * @return which members have acknowledged; {@link Acknowledgements#NONE} if the instance is no
   *     longer registered
   * @throws java.io.UncheckedIOException if the data directory could not be written
   */
  public Acknowledgements drain() {
    return owner.drain(this);
  }

  /**
   * {@linkplain #drain Drains} the instance, and then removes it with its health checks. It blocks
   * as the drain does. Idempotent; it does nothing after the member is closed.
   *
   * @throws java.io.UncheckedIOException if the data directory could not be written
   */
  @Override
  public void close() {
    owner.close(this);
  }
}
