package io.paceline.quarkus;

import io.paceline.catalog.ServiceEntry;
import io.paceline.common.hash.StableHash;
import io.smallrye.stork.api.ServiceInstance;
import java.util.Map;
import java.util.Optional;

/** An instance of the catalog in Stork's form. Its labels are the instance's metadata. */
class StorkInstance implements ServiceInstance {
  /** The key of the metadata that asks for HTTPS, as in Spring Cloud. */
  static final String SECURE = "secure";

  private final ServiceEntry entry;

  StorkInstance(ServiceEntry entry) {
    this.entry = entry;
  }

  /** Stork's balancers keep their statistics by this ID, so it is the same in each lookup. */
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
