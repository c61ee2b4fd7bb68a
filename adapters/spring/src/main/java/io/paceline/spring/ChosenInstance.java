package io.paceline.spring;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.Attempt;
import io.paceline.catalog.balancer.Attempt.Delivery;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.internal.balancer.CallAttempt;
import io.paceline.catalog.internal.balancer.ChosenEntry;
import io.paceline.common.internal.validation.Names;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * An instance chosen by {@link CatalogLoadBalancer}. Spring passes this object to the HTTP client,
 * which uses it to report the call's outcome. Nothing is recorded unless a request is sent.
 */
final class ChosenInstance implements ServiceInstance {
  /** A blocking request that can be sent to any instance of its service. */
  interface Exchange<T> {
    /** Sends the request and ends the attempt if a response arrives. */
    T send(ServiceInstance instance, Attempt attempt) throws IOException;
  }

  private final ChosenEntry chosen;
  private final CalledService service;
  // Created lazily, because few requests need the details.
  private volatile @Nullable ServiceInstance details;
  private volatile @Nullable Attempt lastAttempt;

  ChosenInstance(ChosenEntry chosen, CalledService service) {
    this.chosen = chosen;
    this.service = service;
  }

  Attempt begin() {
    return chosen.begin();
  }

  /** Sends a request, and retries it on other instances if {@code delivery} makes that safe. */
  <T> T send(Delivery delivery, Exchange<T> exchange) throws IOException {
    Attempt next = begin();
    while (true) {
      try (Attempt attempt = next) {
        try {
          return exchange.send(target(attempt), attempt);
        } catch (IOException e) {
          if (Thread.currentThread().isInterrupted()) {
            throw e;
          }
          next = attempt.retry(e, delivery).orElseThrow(() -> e);
        } catch (CancellationException e) {
          // Spring cancels the JDK call on a timeout, and Spring 6.2.7 sometimes lets the resulting
          // exception escape.
          attempt.end(CallOutcome.NO_RESPONSE);
          throw e;
        }
      }
    }
  }

  /** Returns whether the first attempt or any Paceline retry went to the instance. */
  boolean hasTried(ServiceEntry instance) {
    return lastAttempt instanceof CallAttempt last
        ? last.hasTried(instance)
        : chosen.entry().equals(instance);
  }

  /** See {@link CalledService#tlsName}. */
  Optional<TlsName> tlsName(URI url) {
    return service.tlsName(url);
  }

  /**
   * Returns whether the URL points to this instance. A later gateway filter may have changed the
   * URL.
   */
  boolean isTargetOf(URI url) {
    return ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
        && getHost().equals(url.getHost())
        && getPort() == url.getPort();
  }

  /** Records {@code attempt} as the latest attempt and returns its target instance. */
  ServiceInstance target(Attempt attempt) {
    lastAttempt = attempt;
    return attempt.entry().equals(chosen.entry()) ? this : service.describe(attempt.entry());
  }

  @Override
  public String getHost() {
    return Names.urlHost(chosen.entry().address());
  }

  @Override
  public int getPort() {
    return chosen.entry().port();
  }

  @Override
  public boolean isSecure() {
    return Boolean.parseBoolean(
        chosen.entry().instance().meta().get(PacelineServiceInstance.SECURE));
  }

  @Override
  public URI getUri() {
    return details().getUri();
  }

  @Override
  public String getInstanceId() {
    return details().getInstanceId();
  }

  @Override
  public String getServiceId() {
    return details().getServiceId();
  }

  @Override
  public Map<String, String> getMetadata() {
    return details().getMetadata();
  }

  private ServiceInstance details() {
    ServiceInstance known = details;
    if (known == null) {
      known = service.describe(chosen.entry());
      details = known;
    }
    return known;
  }

  /** Compares by value, because Spring keys its statistics by instance. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ChosenInstance that && details().equals(that.details());
  }

  @Override
  public int hashCode() {
    return details().hashCode();
  }

  @Override
  public String toString() {
    return details().toString();
  }
}
