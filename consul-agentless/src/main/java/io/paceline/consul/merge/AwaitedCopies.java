package io.paceline.consul.merge;

import io.paceline.catalog.source.ExpectedAnswer;
import io.paceline.common.validation.Names;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Lets lookups wait for the copy of a member's instance, which usually reaches Consul a round trip
 * after gossip. Each service is waited for only once, because the write may be refused.
 *
 * <p>One thread updates, and any thread may read.
 */
final class AwaitedCopies {
  private final Map<String, ExpectedAnswer> copies = new ConcurrentSkipListMap<>(Names.ORDER);

  /** Sets whether the copy of a service is missing. */
  void update(String service, boolean missing) {
    if (missing) {
      copies.computeIfAbsent(service, name -> new ExpectedAnswer());
    } else {
      copies.remove(service);
    }
  }

  /** Returns whether the copy of a service is missing, and lookups should still wait for it. */
  boolean isPending(String service) {
    ExpectedAnswer copy = copies.get(service);
    return copy != null && copy.isPending();
  }
}
