package io.paceline.spring;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.engine.CallAttempt;
import io.paceline.catalog.balancer.engine.CallAttempt.Delivery;
import io.paceline.catalog.balancer.engine.Chosen;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.common.validation.Names;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * An instance that {@link CatalogLoadBalancer} chose. Spring passes it on to the HTTP client, which
 * reports the call through it. A choice that is never called leaves no trace.
 */
final class ChosenInstance implements ServiceInstance {
  /** A blocking request that can be sent to any instance of its service. */
  interface Exchange<T> {
    /** Sends the request, and ends the attempt if there is a response. */
    T send(ServiceInstance instance, CallAttempt attempt) throws IOException;
  }

  private final Chosen chosen;
  private final CatalogFront catalog;
  private final CalledService service;
  private volatile @Nullable ServiceInstance details; // lazy, because few requests read them
  private volatile @Nullable CallAttempt lastAttempt;

  ChosenInstance(Chosen chosen, CatalogFront catalog, CalledService service) {
    this.chosen = chosen;
    this.catalog = catalog;
    this.service = service;
  }

  CallAttempt begin() {
    return chosen.begin();
  }

  /** Sends a request, and retries it at other instances as far as its delivery allows. */
  <T> T send(Delivery delivery, Exchange<T> exchange) throws IOException {
    CallAttempt next = begin();
    while (true) {
      try (CallAttempt attempt = next) {
        try {
          return exchange.send(target(attempt), attempt);
        } catch (IOException e) {
          if (Thread.currentThread().isInterrupted()) {
            throw e;
          }
          next = attempt.retryAfter(e, delivery).orElseThrow(() -> e);
        } catch (CancellationException e) {
          // Spring's timeout cancels the JDK's call, and Spring 6.2.7 does not always translate
          // that.
          attempt.end(CallOutcome.NO_RESPONSE);
          throw e;
        }
      }
    }
  }

  /** Returns whether the request went to the instance, at first or in a retry of Paceline. */
  boolean hasTried(ServiceEntry instance) {
    CallAttempt last = lastAttempt;
    return last == null ? chosen.entry().equals(instance) : last.hasTried(instance);
  }

  /** See {@link CalledService#tlsName}. */
  Optional<TlsName> tlsName(URI url) {
    return service.tlsName(url);
  }

  /** In a gateway, a filter after the load balancer's may have sent the call elsewhere. */
  boolean isTargetOf(URI url) {
    return ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
        && getHost().equals(url.getHost())
        && getPort() == url.getPort();
  }

  /** Records the first attempt or a retry, and returns its instance. */
  ServiceInstance target(CallAttempt attempt) {
    lastAttempt = attempt;
    return attempt.entry().equals(chosen.entry())
        ? this
        : PacelineServiceInstance.of(attempt.entry(), catalog);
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
      known = PacelineServiceInstance.of(chosen.entry(), catalog);
      details = known;
    }
    return known;
  }

  /** Spring's statistics use instances as keys. */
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
