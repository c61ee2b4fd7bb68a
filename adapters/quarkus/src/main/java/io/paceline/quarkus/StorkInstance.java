package io.paceline.quarkus;

import io.paceline.catalog.ServiceEntry;
import io.paceline.common.internal.hash.StableHash;
import io.smallrye.stork.api.ServiceInstance;
import java.util.Map;
import java.util.Optional;

/** Adapts a catalog instance to Stork, exposing its metadata as labels. */
final class StorkInstance implements ServiceInstance {
  /** The metadata key that enables HTTPS, as in Spring Cloud. */
  static final String SECURE = "secure";

  private final ServiceEntry entry;

  StorkInstance(ServiceEntry entry) {
    this.entry = entry;
  }

  /** Returns a stable ID, because Stork load balancers key their statistics by it. */
  @Override
  public long getId() {
    return StableHash.of(entry.instance().service() + "@" + getHost() + ":" + getPort());
  }

  @Override
  public String getHost() {
    return entry.address();
  }

  @Override
  public int getPort() {
    return entry.port();
  }

  @Override
  public Optional<String> getPath() {
    return Optional.empty();
  }

  @Override
  public boolean isSecure() {
    return Boolean.parseBoolean(getLabels().get(SECURE));
  }

  @Override
  public Map<String, String> getLabels() {
    return entry.instance().meta();
  }
}
