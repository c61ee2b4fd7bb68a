package io.paceline.catalog.internal.lookup;

import io.paceline.catalog.Subscription;
import io.paceline.common.internal.validation.Names;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/**
 * Wakes all the threads that wait for a service through one watch. Each watch needs a platform
 * thread while it delivers a change, so thousands of waiters cannot have one each. Thread-safe.
 */
final class SharedWatches {
  private record Shared(Subscription watch, Set<Runnable> waiters) {}

  private final BiFunction<String, Runnable, Subscription> watches;
  private final Map<String, Shared> byService = new HashMap<>(); // guarded by this

  /** Creates the registry, given a function that starts a watch of a service. */
  SharedWatches(BiFunction<String, Runnable, Subscription> watches) {
    this.watches = watches;
  }

  /** See {@link DefaultServiceCatalog#wakeOnChange}. */
  synchronized Subscription add(String service, Runnable wake) {
    String key = Names.lowerCase(service);
    byService.computeIfAbsent(key, _ -> start(service)).waiters().add(wake);
    wake.run(); // the service may have changed since the caller read it
    return () -> remove(key, wake);
  }

  private Shared start(String service) {
    Set<Runnable> waiters = ConcurrentHashMap.newKeySet();
    return new Shared(watches.apply(service, () -> waiters.forEach(Runnable::run)), waiters);
  }

  private synchronized void remove(String key, Runnable wake) {
    Shared shared = byService.get(key);
    if (shared != null && shared.waiters().remove(wake) && shared.waiters().isEmpty()) {
      byService.remove(key);
      shared.watch().close();
    }
  }
}
