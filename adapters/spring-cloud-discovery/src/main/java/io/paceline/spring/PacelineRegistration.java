package io.paceline.spring;

import io.paceline.service.ServiceInstance;
import java.net.URI;
import java.util.Map;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;

/**
 * A catalog instance as a Spring Cloud registration. An application registers additional services
 * by passing one to {@link PacelineServiceRegistry}.
 *
 * @param instance the instance to register; its node is set on registration
 * @param host the host that is reported to Spring
 */
public record PacelineRegistration(ServiceInstance instance, String host) implements Registration {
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
}
