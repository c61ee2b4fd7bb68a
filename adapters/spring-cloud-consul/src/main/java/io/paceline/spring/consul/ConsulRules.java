package io.paceline.spring.consul;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.selection.SelectionPolicy;
import io.paceline.catalog.selection.ServiceChooser;
import io.paceline.spring.DiscoveryRules;
import java.util.Arrays;
import java.util.function.Predicate;
import org.springframework.cloud.consul.discovery.ConsulDiscoveryProperties;

/** The rules that {@code spring.cloud.consul.discovery.*} describes. */
record ConsulRules(ConsulDiscoveryProperties properties) implements DiscoveryRules {
  @Override
  public ServiceChooser.Builder restrict(ServiceChooser.Builder chooser, String service) {
    String[] tags = properties.getQueryTagsForService(service);
    if (tags != null) {
      Arrays.stream(tags)
          .<Predicate<ServiceEntry>>map(ServiceFilter::tag)
          .reduce(Predicate::and)
          .ifPresent(chooser::filter);
    }
    return properties.isQueryPassing()
        ? chooser.policy(
            SelectionPolicy.DEFAULT.toBuilder().worstHealth(HealthStatus.PASSING).build())
        : chooser;
  }

  @Override
  public int order() {
    return properties.getOrder();
  }
}
