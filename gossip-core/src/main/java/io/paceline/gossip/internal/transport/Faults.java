package io.paceline.gossip.internal.transport;

import io.paceline.common.internal.validation.DisplayText;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts peer and client faults by kind, along with any bugs that they trigger. Each kind is logged
 * on its first occurrence and then at most once every ten seconds, so that a remote party cannot
 * fill the disk. Thread-safe.
 *
 * <p>Kind names are built only from constants, never from received text, so the number of kinds is
 * bounded.
 */
public final class Faults {
  private static final long LOG_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * How long a fault is considered recent. Longer than the interval between a peer's join attempts.
   */
  private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final Logger log;
  private final Map<String, Kind> kinds = new ConcurrentHashMap<>();
  private final Set<String> expected = ConcurrentHashMap.newKeySet();

  /**
   * Creates empty counters.
   *
   * @param source the class whose logger is used
   */
  public Faults(Class<?> source) {
    this.log = LoggerFactory.getLogger(source);
  }

  /** The counter and log throttling state for one kind of fault. */
  static final class Kind {
    private final LongAdder count = new LongAdder();
    private long loggedCount;
    private long loggedAtNanos;
    private @Nullable String loggedPeer;

    void increment() {
      count.increment();
    }

    /** Returns the count since this kind was last logged, or 0 if it should not be logged now. */
    synchronized long toReport(long nowNanos) {
      long total = count.sum();
      if (loggedCount > 0 && nowNanos - loggedAtNanos < LOG_EVERY_NANOS) {
        return 0;
      }
      long since = total - loggedCount;
      loggedCount = total;
      loggedAtNanos = nowNanos;
      return since;
    }

    synchronized void setLoggedPeer(String peer) {
      loggedPeer = peer;
    }

    synchronized Optional<String> recentPeer(long nowNanos) {
      return Optional.ofNullable(loggedPeer)
          .filter(peer -> nowNanos - loggedAtNanos < RECENT_NANOS);
    }
  }

  /**
   * Counts and logs a fault.
   *
   * @param kind a constant string
   * @param peer the peer involved
   * @param detail may contain text from the peer
   */
  public void count(String kind, Object peer, String detail) {
    Kind counted = countOnly(kind);
    long since = expected.contains(kind) ? 0 : counted.toReport(System.nanoTime());
    if (since == 0) {
      return;
    }
    String name = DisplayText.of(peer);
    counted.setLoggedPeer(name);
    String suffix = detail.isBlank() ? "" : ": " + DisplayText.excerpt(detail);
    if (since == 1) {
      log.warn("{}, peer {}{}", kind, name, suffix);
    } else {
      log.warn("{}, {} times, last peer {}{}", kind, since, name, suffix);
    }
  }

  /**
   * Returns the peer involved in the last logged fault of this kind, if that fault was logged in
   * the last two minutes.
   */
  Optional<String> recentPeer(String kind, long nowNanos) {
    return Optional.ofNullable(kinds.get(kind)).flatMap(counted -> counted.recentPeer(nowNanos));
  }

  /** Counts a fault without logging it, leaving that to the caller. */
  Kind countOnly(String kind) {
    Kind counted = kinds.computeIfAbsent(kind, k -> new Kind());
    counted.increment();
    return counted;
  }

  /** Suppresses logging for a kind of fault. Such faults are still counted. */
  void expect(String kind) {
    expected.add(kind);
  }

  /**
   * Counts and logs an unexpected exception thrown while handling an input. The caller drops that
   * input and continues.
   *
   * @param where the name of the failing component; must be a constant
   */
  public void bug(String where, Throwable thrown) {
    long since = countOnly("bug: " + where).toReport(System.nanoTime());
    if (since > 0 || thrown instanceof OutOfMemoryError) {
      log.error(
          "internal error in the {} ({} times); dropping the input and continuing",
          where,
          since,
          thrown instanceof OutOfMemoryError ? thrown : EscapedThrowable.of(thrown));
    }
  }

  /** Returns the number of faults of each kind, sorted by kind. */
  public Map<String, Long> counts() {
    Map<String, Long> counts = new TreeMap<>();
    kinds.forEach((kind, counted) -> counts.put(kind, counted.count.sum()));
    return counts;
  }
}
