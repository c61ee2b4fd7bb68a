package io.paceline.gossip.internal.transport;

import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.message.PeerAddress;
import java.net.InetSocketAddress;
import java.util.List;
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
 * Counts peer and client faults by kind, along with any bugs that they trigger. A fault that a host
 * keeps causing is logged once ({@link RepeatFilter}), and each kind at most once every ten
 * seconds, so that a remote party cannot fill the disk. Thread-safe.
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
    private final RepeatFilter repeats = new RepeatFilter();
    private long loggedCount;
    private long loggedAtNanos;
    private @Nullable Object lastPeer;
    private long lastPeerAtNanos;

    void increment() {
      count.increment();
    }

    /**
     * Returns the count since this kind was last logged, or 0 if it should not be logged now.
     *
     * @param problem what tells this fault from others of its kind; see {@link RepeatFilter}
     */
    synchronized long toReport(Object problem, long nowNanos) {
      // The rate limit comes first, so that the filter does not take a dropped line for logged.
      if ((loggedCount > 0 && nowNanos - loggedAtNanos < LOG_EVERY_NANOS)
          || !repeats.isNew(problem, nowNanos)) {
        return 0;
      }
      long total = count.sum();
      long since = total - loggedCount;
      loggedCount = total;
      loggedAtNanos = nowNanos;
      return since;
    }

    synchronized void setLastPeer(Object peer, long nowNanos) {
      lastPeer = peer;
      lastPeerAtNanos = nowNanos;
    }

    synchronized Optional<String> recentPeer(long nowNanos) {
      return Optional.ofNullable(lastPeer)
          .filter(_ -> nowNanos - lastPeerAtNanos < RECENT_NANOS)
          .map(DisplayText::of);
    }
  }

  /** Counts and logs a fault whose kind or detail already says what to do. */
  public void count(String kind, Object peer, String detail) {
    count(kind, peer, detail, "");
  }

  /**
   * Counts and logs a fault.
   *
   * @param kind a constant string
   * @param peer the peer involved
   * @param detail may contain text from the peer
   * @param remedy what an operator can do about it
   */
  public void count(String kind, Object peer, String detail, String remedy) {
    Kind counted = countOnly(kind);
    if (expected.contains(kind)) {
      return;
    }
    long nowNanos = System.nanoTime();
    counted.setLastPeer(peer, nowNanos);
    // Only the hash is kept, because a peer chooses the size of the detail.
    long since = counted.toReport(List.of(host(peer), detail.hashCode()), nowNanos);
    if (since == 0) {
      return;
    }
    String name = DisplayText.of(peer);
    String suffix =
        (detail.isBlank() ? "" : ": " + DisplayText.excerpt(detail))
            + (remedy.isEmpty() ? "" : "; " + remedy);
    if (since == 1) {
      log.warn("{}, peer {}{}", kind, name, suffix);
    } else {
      log.warn("{}, {} times, last peer {}{}", kind, since, name, suffix);
    }
  }

  /** Omits the port, which differs for each connection. */
  private static Object host(@Nullable Object peer) {
    if (peer instanceof PeerAddress address) {
      return address.ip();
    }
    return peer instanceof InetSocketAddress socket ? socket.getHostString() : String.valueOf(peer);
  }

  /**
   * Returns the peer involved in the last fault of this kind, if that was in the last two minutes.
   */
  Optional<String> recentPeer(String kind, long nowNanos) {
    return Optional.ofNullable(kinds.get(kind)).flatMap(counted -> counted.recentPeer(nowNanos));
  }

  /** Counts a fault without logging it, leaving that to the caller. */
  Kind countOnly(String kind) {
    Kind counted = kinds.computeIfAbsent(kind, _ -> new Kind());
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
    long since = countOnly("bug: " + where).toReport(thrown, System.nanoTime());
    if (since > 0 || thrown instanceof OutOfMemoryError) {
      log.error(
          "internal error in the {} ({} times); dropping the input and continuing; please report this bug",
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
