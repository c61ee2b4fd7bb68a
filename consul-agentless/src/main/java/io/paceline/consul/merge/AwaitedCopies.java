package io.paceline.consul.merge;

import io.paceline.concurrent.Futures;
import io.paceline.concurrent.SharedThreads;
import io.paceline.validation.Names;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Lets lookups wait for the copy of a member's instance, which usually reaches Consul a round trip
 * after gossip. Each service is waited for only once, because the write may be refused.
 *
 * <p>One thread updates, and any thread may wait.
 */
public final class AwaitedCopies {
  private final Duration waitMax;
  private final Map<String, CompletableFuture<Void>> waits =
      new ConcurrentSkipListMap<>(Names.ORDER);

  public AwaitedCopies(Duration waitMax) {
    this.waitMax = waitMax;
  }

  /** Sets the services whose copy is missing in the published snapshot. Ends all other waits. */
  public void update(Set<String> missing) {
    waits.forEach(
        (service, wait) -> {
          if (!missing.contains(service)) {
            waits.remove(service);
            SharedThreads.complete(wait, null);
          }
        });
    for (String service : missing) {
      waits.computeIfAbsent(
          service, name -> SharedThreads.completeAfter(waitMax, new CompletableFuture<>(), null));
    }
  }

  /** Completes when the copy is no longer missing, or has been missing for the longest wait. */
  public CompletableFuture<Void> arrival(String service) {
    return waits.getOrDefault(service, Futures.DONE).copy();
  }
}
