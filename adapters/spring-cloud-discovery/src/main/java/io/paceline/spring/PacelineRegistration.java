package io.paceline.spring;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceInstance;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;

/**
 * A catalog instance as a Spring Cloud registration. An application registers additional services
 * by passing one to {@link PacelineServiceRegistry}.
 */
public final class PacelineRegistration implements Registration {
  private final ServiceInstance instance;
  private final String host;

  private PacelineRegistration(ServiceInstance instance, String host) {
    this.instance = requireNonNull(instance, "instance");
    this.host = requireNonNull(host, "host");
  }

  /** A registration of this instance, with the host that is reported to Spring. */
  public static PacelineRegistration of(ServiceInstance instance, String host) {
    return new PacelineRegistration(instance, host);
  }

  /** The instance to register; its node is set on registration. */
  public ServiceInstance instance() {
    return instance;
  }

  @Override
  public String getInstanceId() {
    return instance.id();
  }

  @Override
  public String getServiceId() {
    return instance.service();
  }

  @Override
  public String getHost() {
    return host;
  }

  @Override
  public int getPort() {
    return instance.port();
  }

  @Override
  public boolean isSecure() {
    return Boolean.parseBoolean(instance.meta().get(PacelineServiceInstance.SECURE));
  }

  @Override
  public URI getUri() {
    return DefaultServiceInstance.getUri(this);
  }

  @Override
  public Map<String, String> getMetadata() {
    return instance.meta();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PacelineRegistration that
        && instance.equals(that.instance)
        && host.equals(that.host);
  }

  @Override
  public int hashCode() {
    return Objects.hash(instance, host);
  }

  @Override
  public String toString() {
    return "PacelineRegistration[instance=%s, host=%s]".formatted(instance, host);
  }
}
