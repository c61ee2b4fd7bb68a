package io.paceline.spring;

import io.paceline.common.internal.validation.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * The tags that an instance must have, as the properties of Consul's starter select them. A value
 * lists tags with commas. A service's own value replaces the default, even if it is empty.
 *
 * @param byService the values by lowercase service name
 */
record QueryTags(String byDefault, Map<String, String> byService) {
  static final String DEFAULT = "spring.cloud.consul.discovery.default-query-tag";
  static final String BY_SERVICE = "spring.cloud.consul.discovery.server-list-query-tags";

  static final QueryTags NONE = new QueryTags("", Map.of());

  static QueryTags read(Environment environment) {
    Binder binder = Binder.get(environment);
    Map<String, String> byService = new HashMap<>();
    binder
        .bind(BY_SERVICE, Bindable.mapOf(String.class, String.class))
        .orElse(Map.of())
        .forEach((service, tags) -> byService.putIfAbsent(Names.lowerCase(service), tags));
    return new QueryTags(binder.bind(DEFAULT, String.class).orElse(""), byService);
  }

  /** Returns the tags that the service's instances must all have. */
  List<String> of(String service) {
    return List.of(
        StringUtils.tokenizeToStringArray(
            byService.getOrDefault(Names.lowerCase(service), byDefault), ","));
  }
}
