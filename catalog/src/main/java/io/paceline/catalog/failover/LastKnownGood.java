package io.paceline.catalog.failover;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Suspicion;
import io.paceline.validation.Arguments;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a service from shrinking because of false failures. A partition or a local network fault
 * can make many owners appear dead at once. Trying their instances is then better than having none.
 *
 * <p>An instance that was deregistered, or whose node left gracefully, is removed immediately. An
 * instance whose node was declared dead may still be running. Enough of these instances to maintain
 * the floor stay in the view for a limited time, marked {@link Suspicion#CONFIRMED}.
 *
 * <p>There is no thread or subscription: changes are detected in {@link #view}, so call it
 * regularly. Safe for use by many threads.
 */
public final class LastKnownGood {
  /**
   * How many instances are kept, and for how long.
   *
   * @param floorPercent the percentage of the largest recent size below which instances of failed
   *     nodes are kept, 1 to 100
   * @param hold how long such an instance is kept; also the window for the recent size. A higher
   *     value covers longer partitions, but callers try dead instances more often
   */
  public record Policy(int floorPercent, Duration hold) {
    public Policy {
      if (floorPercent < 1 || floorPercent > 100) {
        throw new IllegalArgumentException("floor (" + floorPercent + ") must be 1 to 100 percent");
      }
      Arguments.positive("hold", hold);
    }
  }

  private record Key(String node, String id) {
    static Key of(ServiceEntry entry) {
      return new Key(entry.node().name(), entry.instance().id());
    }
  }

  private record Lost(ServiceEntry entry, long sinceNanos) {}

  private record Size(int instances, long untilNanos) {}

  /** The cached result for one view, valid until a retained instance expires. */
  private record Shown(
      ServiceView actual, ServiceView view, boolean expires, long expiryNanos, long oldestNanos) {}

  private final String service;
  private final Policy policy;
  private final Predicate<String> left;
  private final LongSupplier nanoTime;

  // guarded by this
  private final Map<Key, Lost> lost = new LinkedHashMap<>();
  private final Deque<Size> recent = new ArrayDeque<>();

  private volatile @Nullable Shown shown;

  /**
   * @param left whether a node is known to have left gracefully
   * @param nanoTime the clock, {@link System#nanoTime} except in tests
   */
  public LastKnownGood(
      String service, Policy policy, Predicate<String> left, LongSupplier nanoTime) {
    this.service = service;
    this.policy = policy;
    this.left = left;
    this.nanoTime = nanoTime;
  }

  /** The service's view in a snapshot, plus the retained instances. */
  public ServiceView view(CatalogSnapshot snapshot) {
    ServiceView actual = snapshot.service(service);
    long now = nanoTime.getAsLong();
    Shown last = shown;
    return last != null && isCurrent(last, actual, now) ? last.view : renew(snapshot, actual, now);
  }

  /** The time since the oldest retained instance disappeared; zero if there is none. */
  public Duration age() {
    Shown last = shown;
    return last != null && last.expires
        ? Duration.ofNanos(nanoTime.getAsLong() - last.oldestNanos)
        : Duration.ZERO;
  }

  @SuppressWarnings("ReferenceEquality") // a view is replaced only when something changed
  private static boolean isCurrent(Shown last, ServiceView actual, long now) {
    boolean same = last.actual == actual || (actual.isEmpty() && actual.equals(last.actual));
    return same && (!last.expires || now - last.expiryNanos < 0);
  }

  private synchronized ServiceView renew(CatalogSnapshot snapshot, ServiceView actual, long now) {
    Shown last = shown;
    if (last != null && isCurrent(last, actual, now)) {
      return last.view;
    }
    if (last != null) {
      noteLosses(last.actual, actual, now);
      noteSize(last.actual.entries().size(), now);
    }
    actual.entries().forEach(entry -> lost.remove(Key.of(entry)));
    lost.values().removeIf(loss -> isRemovalConfirmed(loss, snapshot) || isExpired(loss, now));
    Shown renewed = show(actual, now);
    shown = renewed;
    return renewed.view;
  }

  private void noteLosses(ServiceView before, ServiceView after, long now) {
    for (ServiceEntry entry : before.entries()) {
      lost.putIfAbsent(Key.of(entry), new Lost(suspected(entry), now));
    }
    after.entries().forEach(entry -> lost.remove(Key.of(entry)));
  }

  private static ServiceEntry suspected(ServiceEntry entry) {
    return ServiceEntry.of(entry.instance(), entry.node(), Suspicion.CONFIRMED);
  }

  /** Whether the owner confirmed the removal: its node is alive without the instance, or left. */
  private boolean isRemovalConfirmed(Lost loss, CatalogSnapshot snapshot) {
    String node = loss.entry.node().name();
    return snapshot.node(node).isPresent() || left.test(node);
  }

  private boolean isExpired(Lost loss, long now) {
    return now - loss.sinceNanos >= policy.hold().toNanos();
  }

  /** The service had this size until now. */
  private void noteSize(int instances, long now) {
    while (!recent.isEmpty() && recent.getLast().instances <= instances) {
      recent.removeLast(); // smaller and older: it will never be the largest again
    }
    recent.addLast(new Size(instances, now));
    while (now - recent.getFirst().untilNanos >= policy.hold().toNanos()) {
      recent.removeFirst();
    }
  }

  private Shown show(ServiceView actual, long now) {
    int largest = recent.isEmpty() ? 0 : recent.getFirst().instances;
    int floor = (largest * policy.floorPercent() + 99) / 100;
    List<ServiceEntry> entries = new ArrayList<>(actual.entries());
    long oldest = now;
    boolean expires = false;
    Iterator<Lost> waiting = lost.values().iterator();
    while (entries.size() < floor && waiting.hasNext()) {
      Lost kept = waiting.next(); // the oldest loss comes first
      entries.add(kept.entry);
      oldest = expires ? oldest : kept.sinceNanos;
      expires = true;
    }
    entries.sort(ServiceView.ORDER);
    ServiceView view =
        expires ? ServiceView.of(actual.service(), entries, actual.freshness()) : actual;
    return new Shown(actual, view, expires, oldest + policy.hold().toNanos(), oldest);
  }
}
