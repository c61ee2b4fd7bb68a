package io.paceline.consul.merge;

import io.paceline.catalog.source.ExpectedAnswer;
import io.paceline.validation.Names;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Lets lookups wait for the copy of a member's instance, which usually reaches Consul a round trip
 * after gossip. Each service is waited for only once, because the write may be refused.
 *
 * <p>One thread updates, and any thread may read.
 */
public final class AwaitedCopies {
  private final Map<String, ExpectedAnswer> copies = new ConcurrentSkipListMap<>(Names.ORDER);

  /** Sets the services whose copy is missing in the published snapshot. */
  public void update(Set<String> missing) {
    copies.keySet().removeIf(service -> !missing.contains(service));
    missing.forEach(service -> copies.computeIfAbsent(service, name -> new ExpectedAnswer()));
  }

  /** Returns whether the copy of a service is missing, and has not been for long. */
  public boolean isPending(String service) {
    ExpectedAnswer copy = copies.get(service);
    return copy != null && copy.isPending();
  }
}
