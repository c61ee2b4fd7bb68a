package io.paceline.quarkus;

import io.paceline.catalog.ServiceEntry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The instances that have responded within the last second, and need no probe. Thread-safe. */
final class RecentResponses {
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Endpoint(String address, int port) {
    Endpoint(ServiceEntry entry) {
      this(entry.address(), entry.port());
    }
  }

  private final Map<Endpoint, Long> lastNanos = new ConcurrentHashMap<>();

  void add(ServiceEntry entry) {
    if (lastNanos.put(new Endpoint(entry), System.nanoTime()) == null) {
      lastNanos.values().removeIf(nanos -> !isRecent(nanos));
    }
  }

  boolean contains(ServiceEntry entry) {
    Long nanos = lastNanos.get(new Endpoint(entry));
    return nanos != null && isRecent(nanos);
  }

  private static boolean isRecent(long nanos) {
    return System.nanoTime() - nanos < RECENT_NANOS;
  }
}
