package io.paceline.common.internal.ratelimit;

import static java.util.Objects.requireNonNull;

import io.paceline.common.internal.memory.HeapAccount;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/**
 * Limits a server's connections, both in total and per client address. At a limit, the longest-idle
 * connection is evicted (RFC 7766 section 6.2.3), so one program's idle connections cannot lock out
 * other programs on its host. An address that has reached its own limit evicts only its own
 * connections. Thread-safe.
 */
public final class ConnectionSlots {
  private static final int IPV6_NETWORK_BYTES = 8;

  /** A connection that holds a slot. Its methods must be thread-safe and must not block. */
  public interface Connection {
    /**
     * Returns when the connection became idle, or empty if it is busy. All connections must use the
     * same clock.
     */
    OptionalLong idleSinceNanos();

    /** Starts closing the connection, because its slot has been reassigned. */
    void evict();
  }

  private final HeapAccount heap;
  private final int connectionBytes;
  private final int prefixBytes;

  /** Computes the per-address limit from the number of free slots. */
  private final IntUnaryOperator maxPerAddress;

  // guarded by this
  private final Map<Connection, ByteBuffer> sources = new HashMap<>();
  private final Map<ByteBuffer, Set<Connection>> bySource = new HashMap<>();

  private ConnectionSlots(
      HeapAccount heap, int connectionBytes, int prefixBytes, IntUnaryOperator maxPerAddress) {
    this.heap = heap;
    this.connectionBytes = connectionBytes;
    this.prefixBytes = prefixBytes;
    this.maxPerAddress = maxPerAddress;
    heap.utilization(this::utilization);
  }

  /** Creates an instance with a fixed per-address limit. */
  public static ConnectionSlots withLimitPerAddress(
      HeapAccount heap, int connectionBytes, int maxPerAddress) {
    return new ConnectionSlots(heap, connectionBytes, Integer.MAX_VALUE, _ -> maxPerAddress);
  }

  /**
   * Creates an instance that shares the slots fairly among addresses. An address may not hold more
   * slots than remain free, so the first can take half, the second half of the remainder, and so
   * on. This leaves room for new addresses. An IPv6 /64 counts as one address.
   */
  public static ConnectionSlots withTenantQuotas(HeapAccount heap, int connectionBytes) {
    return new ConnectionSlots(
        heap, connectionBytes, IPV6_NETWORK_BYTES, free -> Math.max(1, free));
  }

  /** Acquires a slot. Returns false if a limit is reached and no idle connection can be evicted. */
  public synchronized boolean take(InetAddress client, Connection connection) {
    byte[] address = client.getAddress();
    ByteBuffer source = ByteBuffer.wrap(address, 0, Math.min(address.length, prefixBytes));
    Set<Connection> fromSource = bySource.getOrDefault(source, Set.of());
    int free = max() - sources.size();
    boolean atOwnLimit = fromSource.size() >= maxPerAddress.applyAsInt(free);
    if ((atOwnLimit || free == 0)
        && !evictLongestIdle(atOwnLimit ? fromSource : sources.keySet())) {
      return false;
    }

    sources.put(connection, source);
    charge();
    bySource.computeIfAbsent(source, _ -> new HashSet<>()).add(connection);
    return true;
  }

  private int max() {
    return (int) (heap.limit() / connectionBytes);
  }

  private void charge() {
    heap.resize((long) sources.size() * connectionBytes);
  }

  /**
   * Returns how close the server is to a limit. Idle connections do not count, because they can be
   * evicted.
   */
  private synchronized double utilization() {
    int busy = 0;
    int busiestSource = 0;
    for (Set<Connection> fromSource : bySource.values()) {
      int count = (int) fromSource.stream().filter(each -> each.idleSinceNanos().isEmpty()).count();
      busy += count;
      busiestSource = Math.max(busiestSource, count);
    }
    return Math.max(
        heap.partOfLimit((long) busy * connectionBytes),
        (double) busiestSource / maxPerAddress.applyAsInt(max() - busy));
  }

  private boolean evictLongestIdle(Set<Connection> candidates) {
    Connection longest = null;
    long longestSince = 0;
    for (Connection candidate : candidates) {
      OptionalLong since = candidate.idleSinceNanos();
      if (since.isPresent() && (longest == null || since.getAsLong() - longestSince < 0)) {
        longest = candidate;
        longestSince = since.getAsLong();
      }
    }
    if (longest == null) {
      return false;
    }
    release(longest);
    longest.evict();
    return true;
  }

  /** Releases the connection's slot, if it still holds one. */
  public synchronized void release(Connection connection) {
    ByteBuffer source = sources.remove(connection);
    if (source != null) {
      charge();
      Set<Connection> fromSource = requireNonNull(bySource.get(source));
      fromSource.remove(connection);
      if (fromSource.isEmpty()) {
        bySource.remove(source);
      }
    }
  }
}
