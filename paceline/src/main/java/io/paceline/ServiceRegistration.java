package io.paceline;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.consul.ConsulException;
import io.paceline.consul.ConsulException.Kind;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A handle to an instance registered with {@link Paceline#register}. To stop the instance's server
 * without failing requests, close the registration first. You do not need to close it if the
 * instance runs until {@link Paceline#close}, which drains all instances.
 *
 * <p>A registration ends when it is closed, when a later {@code register} call replaces its
 * instance, or when its ID is deregistered or reassigned to another service. After that, its
 * methods change nothing, and waiting for Consul throws an exception if the ID is no longer
 * registered. Thread-safe.
 */
public final class ServiceRegistration implements AutoCloseable {
  private final OpenRegistrations owner;
  private final ServiceInstance instance;

  ServiceRegistration(OpenRegistrations owner, ServiceInstance instance) {
    this.owner = owner;
    this.instance = instance;
  }

  /** Returns the instance's ID, which identifies it in {@link Paceline#registry}. */
  public String id() {
    return instance.id();
  }

  ServiceInstance instance() {
    return instance;
  }

  /**
   * Blocks until the instance appears on a live node in Consul's catalog. Even if this method
   * throws, the instance stays registered locally and this process keeps trying to write it to
   * Consul.
   *
   * @return this registration
   * @throws ConsulException if the servers reject the instance, its node or the node's session. The
   *     kind is {@code DENIED} if the token lacks a permission. The message includes Consul's
   *     reason
   * @throws TimeoutException if no server has accepted or rejected the instance in time
   * @throws IllegalStateException if the member does not register in Consul or is closed, or if the
   *     instance is no longer registered
   */
  public ServiceRegistration awaitConsul(Duration timeout)
      throws ConsulException, TimeoutException, InterruptedException {
    try {
      owner.acceptedByConsul(this).get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
      return this;
    } catch (TimeoutException e) {
      String reason = owner.consulProblem().map(problem -> ": " + problem).orElse("");
      throw new TimeoutException(
          "Consul has not accepted instance "
              + id()
              + " within "
              + DisplayText.of(timeout)
              + reason);
    } catch (ExecutionException e) {
      Throwable cause = requireNonNull(e.getCause());
      String text = "could not register instance " + id() + " in Consul: " + cause.getMessage();
      if (cause instanceof ConsulException refusal && refusal.kind() != Kind.CANCELLED) {
        throw new ConsulException(refusal.kind(), text, refusal);
      }
      throw new IllegalStateException(text, cause);
    }
  }

  /**
   * Tells callers to stop sending new requests to the instance, and waits up to {@link
   * Acknowledgements#TIME_LIMIT} for them to acknowledge. If all of the service's instances are
   * draining, this one continues to receive requests for 30 seconds. The instance stays registered
   * in the draining state until it is registered again. For a pause that you can end, use {@link
   * #beginMaintenance}.
   *
   * @return which members have acknowledged the drain, or {@link Acknowledgements#NONE} if the
   *     instance is no longer registered
   * @throws java.io.UncheckedIOException if the data directory could not be written
   */
  public Acknowledgements drain() {
    return owner.drain(this);
  }

  /**
   * Takes the instance out of service until {@link #endMaintenance}, and waits up to {@link
   * Acknowledgements#TIME_LIMIT} for callers to acknowledge. The instance is critical, so it gets
   * no requests even if it is the service's last one. It stays registered, and its checks keep
   * running.
   *
   * @param reason an explanation for operators, which replaces any earlier one
   * @return which members have acknowledged the change, or {@link Acknowledgements#NONE} if the
   *     instance is no longer registered
   * @throws IllegalArgumentException if the reason is too long for the catalog
   * @throws IllegalStateException if the member is closed
   */
  public Acknowledgements beginMaintenance(String reason) {
    requireNonNull(reason, "reason");
    return owner.changeAcknowledged(this, draft -> draft.beginMaintenance(id(), reason));
  }

  /**
   * Puts the instance back into service, and blocks until this member's lookups show the change.
   * Does nothing if the instance is not in maintenance mode.
   *
   * @throws IllegalStateException if the member is closed
   */
  public void endMaintenance() {
    owner.change(this, draft -> draft.endMaintenance(id()));
  }

  /**
   * {@linkplain #drain Drains} the instance, then removes it along with its health checks. Blocks
   * until the drain completes. This method is idempotent and does nothing if the member is closed.
   *
   * @throws java.io.UncheckedIOException if the data directory could not be written
   */
  @Override
  public void close() {
    owner.close(this);
  }

  @Override
  public String toString() {
    return "ServiceRegistration[" + id() + " at port " + instance.port() + "]";
  }
}
