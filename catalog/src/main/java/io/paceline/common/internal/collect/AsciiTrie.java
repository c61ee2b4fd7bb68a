package io.paceline.common.internal.collect;

import io.paceline.common.internal.validation.Names;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A persistent map with ASCII case-insensitive string keys. Each update returns a new map that
 * shares all but a few small arrays with the original. Immutable and thread-safe.
 *
 * <p>This is a hash array mapped trie [1]. At each level, five bits of the hash select one of 32
 * slots. A bitmap records which slots are occupied, so empty ones take no space. With 10,000 keys,
 * a lookup traverses three levels and an update copies three arrays of at most 32 references.
 * Sparse branches are not collapsed; a branch is removed only when it becomes empty. A separate
 * {@link SortedTree} maintains the sort order. With that tree alone, the Java lookup of the {@code
 * growth} benchmark takes twice as long: 41 ns instead of 20 among 2,000 services.
 *
 * <p>[1] P. Bagwell, "Ideal Hash Trees", EPFL 2001.
 */
public final class AsciiTrie<V> {
  private static final int BITS = 5;
  private static final AsciiTrie<?> EMPTY =
      new AsciiTrie<>(null, SortedTree.<String, Object>empty());

  /** A branch or a leaf. */
  private sealed interface Slot<V> permits Branch, Leaf {}

  /** An inner node with up to 32 children. Only occupied slots are stored, in bitmap order. */
  private static final class Branch<V> implements Slot<V> {
    final int bitmap;
    final Slot<V>[] slots;

    Branch(int bitmap, Slot<V>[] slots) {
      this.bitmap = bitmap;
      this.slots = slots;
    }

    @Nullable Slot<V> at(int bit) {
      return (bitmap & bit) == 0 ? null : slots[index(bitmap, bit)];
    }
  }

  /** A single entry. Entries with the same full hash are chained in a linked list. */
  private record Leaf<V>(int hash, String key, V value, @Nullable Leaf<V> next)
      implements Slot<V> {}

  private final @Nullable Slot<V> root;
  private final SortedTree<String, V> sorted;
  private final List<V> values;

  private AsciiTrie(@Nullable Slot<V> root, SortedTree<String, V> sorted) {
    this.root = root;
    this.sorted = sorted;
    this.values = sorted.values();
  }

  @SuppressWarnings("unchecked") // an empty map is valid for any value type
  public static <V> AsciiTrie<V> empty() {
    return (AsciiTrie<V>) EMPTY;
  }

  /** Returns the values, ordered by their names in {@link Names#ORDER}. */
  public List<V> values() {
    return values;
  }

  /** Returns the value for a name. Does not allocate. */
  public @Nullable V get(String key) {
    int hash = hash(key);
    Slot<V> slot = root;
    for (int shift = 0; slot instanceof Branch<V> branch; shift += BITS) {
      slot = branch.at(bit(hash, shift));
    }
    Leaf<V> found = find((Leaf<V>) slot, hash, key);
    return found == null ? null : found.value;
  }

  /** Returns a copy of this map with the given entry added or replaced. */
  public AsciiTrie<V> with(String key, V value) {
    Leaf<V> leaf = new Leaf<>(hash(key), key, value, null);
    return new AsciiTrie<>(
        root == null ? leaf : put(root, leaf, 0), sorted.with(Names.lowerCase(key), value));
  }

  /** Returns a copy of this map without the given name, or this map if the name is absent. */
  public AsciiTrie<V> without(String key) {
    if (root == null || get(key) == null) {
      return this;
    }
    return new AsciiTrie<>(remove(root, hash(key), key, 0), sorted.without(Names.lowerCase(key)));
  }

  private static <V> Slot<V> put(Slot<V> slot, Leaf<V> leaf, int shift) {
    if (slot instanceof Branch<V> branch) {
      int bit = bit(leaf.hash, shift);
      int index = index(branch.bitmap, bit);
      if ((branch.bitmap & bit) == 0) {
        return new Branch<>(branch.bitmap | bit, inserted(branch.slots, index, leaf));
      }
      Slot<V> below = put(branch.slots[index], leaf, shift + BITS);
      return new Branch<>(branch.bitmap, replaced(branch.slots, index, below));
    }
    Leaf<V> old = (Leaf<V>) slot;
    if (old.hash == leaf.hash) {
      Leaf<V> others = unchained(old, leaf.key);
      return new Leaf<>(leaf.hash, leaf.key, leaf.value, others);
    }
    return put(new Branch<>(bit(old.hash, shift), only(old)), leaf, shift);
  }

  private static <V> @Nullable Slot<V> remove(Slot<V> slot, int hash, String key, int shift) {
    if (slot instanceof Leaf<V> leaf) {
      return unchained(leaf, key);
    }
    Branch<V> branch = (Branch<V>) slot;
    int bit = bit(hash, shift);
    int index = index(branch.bitmap, bit);
    Slot<V> below = remove(branch.slots[index], hash, key, shift + BITS);
    if (below != null) {
      return new Branch<>(branch.bitmap, replaced(branch.slots, index, below));
    }
    return branch.slots.length == 1
        ? null
        : new Branch<>(branch.bitmap & ~bit, removed(branch.slots, index));
  }

  private static <V> @Nullable Leaf<V> find(@Nullable Leaf<V> chain, int hash, String key) {
    for (Leaf<V> leaf = chain; leaf != null; leaf = leaf.next) {
      if (leaf.hash == hash && Names.equal(leaf.key, key)) {
        return leaf;
      }
    }
    return null;
  }

  private static <V> @Nullable Leaf<V> unchained(Leaf<V> chain, String key) {
    Leaf<V> rest = chain.next == null ? null : unchained(chain.next, key);
    return Names.equal(chain.key, key)
        ? rest
        : new Leaf<>(chain.hash, chain.key, chain.value, rest);
  }

  private static int bit(int hash, int shift) {
    return 1 << (hash >>> shift);
  }

  private static int index(int bitmap, int bit) {
    return Integer.bitCount(bitmap & (bit - 1));
  }

  @SuppressWarnings("unchecked") // generic array creation
  private static <V> Slot<V>[] only(Slot<V> slot) {
    return (Slot<V>[]) new Slot<?>[] {slot};
  }

  private static <V> Slot<V>[] replaced(Slot<V>[] slots, int index, Slot<V> slot) {
    Slot<V>[] copy = slots.clone();
    copy[index] = slot;
    return copy;
  }

  private static <V> Slot<V>[] inserted(Slot<V>[] slots, int index, Slot<V> slot) {
    Slot<V>[] copy = Arrays.copyOf(slots, slots.length + 1);
    System.arraycopy(slots, index, copy, index + 1, slots.length - index);
    copy[index] = slot;
    return copy;
  }

  private static <V> Slot<V>[] removed(Slot<V>[] slots, int index) {
    Slot<V>[] copy = Arrays.copyOf(slots, slots.length - 1);
    System.arraycopy(slots, index + 1, copy, index, copy.length - index);
    return copy;
  }

  private static int hash(String key) {
    int hash = Names.hash(key);
    // Spread the bits, because names often differ only in a trailing digit.
    return hash * 0x9e3779b1 ^ (hash >>> 15);
  }
}
