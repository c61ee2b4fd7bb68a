package io.paceline.catalog.internal.footprint;

import io.paceline.common.internal.hash.StableHash;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates equal immutable values and tracks the memory saved. It uses reference counting, so
 * the result does not depend on garbage collection. Not thread-safe.
 */
final class CountingInterner<T> {
  /*
   * Most distinct values have one holder, such as the name of a pod. A HashMap would add 64 bytes
   * to each, and peers could slow it down with colliding hashes. So this is a set-associative table
   * with 9 bytes per slot. If a bucket is full, a value is merely not shared.
   */
  private static final int BUCKET_SLOTS = 8;
  private static final long SLOT_BYTES = 9;

  private final ToLongFunction<T> heapSize;
  private final UnaryOperator<T> acquireParts;
  private final Consumer<T> releaseParts;

  private @Nullable Object[] values = new Object[BUCKET_SLOTS];
  private int[] holders = new int[BUCKET_SLOTS];

  /**
   * A few bits of each value's hash. They are compared first, because reading the value itself
   * would cost several cache misses.
   */
  private byte[] fingerprints = new byte[BUCKET_SLOTS];

  private int size;
  private long savedBytes;

  CountingInterner(ToLongFunction<T> heapSize) {
    this(heapSize, value -> value, _ -> {});
  }

  /**
   * Creates an interner for values whose parts are interned too.
   *
   * @param acquireParts interns a value's parts when it is first acquired
   * @param releaseParts releases those parts when the last reference is released
   */
  CountingInterner(
      ToLongFunction<T> heapSize, UnaryOperator<T> acquireParts, Consumer<T> releaseParts) {
    this.heapSize = heapSize;
    this.acquireParts = acquireParts;
    this.releaseParts = releaseParts;
  }

  /** Interns a value and returns the result, which the caller must {@link #release} later. */
  @SuppressWarnings("unchecked") // the table holds only instances of T
  T acquire(T value) {
    long hash = hash(value);
    int first = bucket(hash);
    for (int slot = first; slot < first + BUCKET_SLOTS; slot++) {
      Object known = values[slot];
      if (fingerprints[slot] == fingerprint(hash) && known != null && known.equals(value)) {
        holders[slot]++;
        savedBytes += heapSize.applyAsLong(value);
        return (T) known;
      }
    }
    if (size >= values.length / 4 * 3) {
      grow();
    }
    T added = acquireParts.apply(value);
    insert(added, 1);
    return added;
  }

  /** Releases one reference to an object returned by {@link #acquire}. */
  // Compares by identity, because an equal copy is not shared and saves no memory.
  @SuppressWarnings("ReferenceEquality")
  void release(T value) {
    int first = bucket(hash(value));
    for (int slot = first; slot < first + BUCKET_SLOTS; slot++) {
      if (values[slot] == value) {
        if (--holders[slot] > 0) {
          savedBytes -= heapSize.applyAsLong(value);
          return;
        }
        values[slot] = null;
        size--;
      }
    }
    releaseParts.accept(value);
  }

  /** Returns the bytes saved by deduplication, minus the memory spent on growing the table. */
  long savedBytes() {
    return savedBytes - SLOT_BYTES * (values.length - BUCKET_SLOTS);
  }

  /** Inserts a value into a free slot, or evicts a value that has only one reference. */
  private void insert(Object value, int count) {
    long hash = hash(value);
    int first = bucket(hash);
    int least = first;
    for (int slot = first + 1; slot < first + BUCKET_SLOTS; slot++) {
      least = holders[slot] < holders[least] ? slot : least;
    }
    if (holders[least] <= 1) {
      size += holders[least] == 0 ? 1 : 0;
      values[least] = value;
      holders[least] = count;
      fingerprints[least] = fingerprint(hash);
    }
  }

  /** Doubles the table. Each bucket is split in two, so every value finds a slot. */
  private void grow() {
    @Nullable Object[] oldValues = values;
    int[] oldHolders = holders;
    values = new Object[2 * oldValues.length];
    holders = new int[values.length];
    fingerprints = new byte[values.length];
    size = 0;
    for (int slot = 0; slot < oldValues.length; slot++) {
      Object value = oldValues[slot];
      if (value != null) {
        insert(value, oldHolders[slot]);
      }
    }
  }

  private static long hash(Object value) {
    return StableHash.mix(value.hashCode());
  }

  private static byte fingerprint(long hash) {
    return (byte) (hash >>> Integer.SIZE);
  }

  private int bucket(long hash) {
    return (int) hash & (values.length - BUCKET_SLOTS);
  }
}
