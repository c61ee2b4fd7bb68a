package io.paceline.dns.internal.zone;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.Difference;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.common.internal.collect.SortedTree;
import io.paceline.common.internal.validation.Names;
import io.paceline.dns.internal.records.IpAddress;
import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Indexes a catalog snapshot by address and by datacenter, for queries that do not name a service
 * or node. Each index is built lazily and carried over to the next snapshot. Thread-safe.
 */
final class CatalogIndex {
  /** The node or service that a reverse lookup returns for an address. */
  record Located(String name, String datacenter) {}

  /** Separates the parts of a key. */
  private static final String END = "\0";

  private static final class Indexes {
    final PrefixIndex<NodeEntry, NodeEntry> byDatacenter =
        new PrefixIndex<>(
            Difference::ofNodes, node -> Names.lowerCase(node.dc()) + END + node.name());
    final PrefixIndex<NodeEntry, NodeEntry> byReversedName =
        new PrefixIndex<>(Difference::ofNodes, node -> reverse(node.name()));
    final PrefixIndex<NodeEntry, NodeEntry> byAddress =
        new PrefixIndex<>(
            Difference::ofNodes, node -> addressKey(node.address(), Names.lowerCase(node.name())));
    final PrefixIndex<ServiceView, ServiceEntry> instancesByAddress =
        new PrefixIndex<>(
            (before, after) -> Difference.ofInstances(before, after).toList(),
            CatalogIndex::instanceKey);
  }

  private final CatalogSnapshot catalog;
  private final Indexes indexes;

  CatalogIndex(CatalogSnapshot catalog, @Nullable CatalogIndex previous) {
    this.catalog = catalog;
    this.indexes = previous == null ? new Indexes() : previous.indexes;
  }

  CatalogSnapshot catalog() {
    return catalog;
  }

  boolean hasDatacenter(String datacenter) {
    return !indexes.byDatacenter.find(catalog.nodes(), Names.lowerCase(datacenter) + END).isEmpty();
  }

  /** Returns whether any node name ends with a dot followed by {@code suffix}. */
  boolean hasNodeBelow(String suffix) {
    return !indexes.byReversedName.find(catalog.nodes(), reverse("." + suffix)).isEmpty();
  }

  /** Returns the nodes at an address, given in {@link IpAddress#hex} form. */
  List<Located> nodesAt(String hex) {
    return nodes(hex, hex.length()).stream()
        .map(node -> new Located(node.name(), node.dc()))
        .toList();
  }

  /** Returns the services that have an instance explicitly registered with this address. */
  List<Located> servicesAt(String hex) {
    return instances(hex, hex.length()).stream().map(this::service).distinct().toList();
  }

  private Located service(ServiceEntry entry) {
    ServiceView view = catalog.service(entry.instance().service());
    return new Located(view.service(), entry.node().dc());
  }

  /**
   * Returns the first node with an address in a network, or null if there is none.
   *
   * @param hex the network's address
   * @param bits the length of its prefix, at least 1
   */
  @Nullable String memberIn(String hex, int bits) {
    int last = (bits - 1) / 4;
    int hostMask = 0xf >> (bits - 4 * last);
    int digit = Character.digit(hex.charAt(last), 16);
    for (int value = digit & ~hostMask; value <= (digit | hostMask); value++) {
      List<NodeEntry> found =
          nodes(hex.substring(0, last) + Character.forDigit(value, 16), hex.length());
      if (!found.isEmpty()) {
        return MemberNode.registrant(found.getFirst()).orElse(found.getFirst().name());
      }
    }
    return null;
  }

  /** Returns whether any known address with this many hex digits starts with the given prefix. */
  boolean hasAddressBelow(String hexPrefix, int digits) {
    return !nodes(hexPrefix, digits).isEmpty() || !instances(hexPrefix, digits).isEmpty();
  }

  private List<NodeEntry> nodes(String hexPrefix, int digits) {
    return indexes.byAddress.find(catalog.nodes(), digits + END + hexPrefix);
  }

  private List<ServiceEntry> instances(String hexPrefix, int digits) {
    return indexes.instancesByAddress.find(catalog.services(), digits + END + hexPrefix);
  }

  private static String instanceKey(ServiceEntry entry) {
    return addressKey(entry.instance().address().orElse(""), identity(entry));
  }

  private static String identity(ServiceEntry entry) {
    ServiceInstance instance = entry.instance();
    return String.join(
        END, Names.lowerCase(instance.service()), entry.node().name(), instance.id());
  }

  /**
   * Returns an index key prefixed with the address length, or an empty string if the text is empty
   * or a host name.
   */
  private static String addressKey(String text, String owner) {
    IpAddress address = text.isEmpty() ? null : IpAddress.parse(text);
    return address == null ? "" : address.hex().length() + END + address.hex() + END + owner;
  }

  private static String reverse(String name) {
    return new StringBuilder(Names.lowerCase(name)).reverse().toString();
  }

  /**
   * Finds catalog elements by key prefix. The index is built on the first lookup and updated
   * incrementally on later ones. Thread-safe, although racing threads may duplicate work.
   *
   * @param <S> the snapshot's nodes or services
   * @param <T> the indexed elements
   */
  private static final class PrefixIndex<S, T> {
    private record Version<S, T>(Collection<S> source, SortedTree<String, T> tree) {}

    private final BiFunction<Collection<S>, Collection<S>, List<Difference<T>>> differences;
    private final Function<T, String> key;
    private volatile Version<S, T> last = new Version<>(List.of(), SortedTree.empty());

    /**
     * Creates an index. The {@code key} function must return a unique key for each element, or an
     * empty string to exclude it.
     */
    PrefixIndex(
        BiFunction<Collection<S>, Collection<S>, List<Difference<T>>> differences,
        Function<T, String> key) {
      this.differences = differences;
      this.key = key;
    }

    /** Returns the elements in {@code source} whose key starts with the prefix, ordered by key. */
    @SuppressWarnings("ReferenceEquality") // an equal but distinct source just yields an empty diff
    List<T> find(Collection<S> source, String prefix) {
      Version<S, T> version = last;
      if (version.source != source) {
        version =
            new Version<>(source, apply(differences.apply(version.source, source), version.tree));
        last = version;
      }
      return version.tree.range(prefix, prefix + Character.MAX_VALUE);
    }

    /**
     * Applies the changes to the tree. Removals go first, because if the sort order differs, the
     * diff may list the same element as both added and removed.
     */
    private SortedTree<String, T> apply(List<Difference<T>> changes, SortedTree<String, T> old) {
      SortedTree<String, T> tree = old;
      for (Difference<T> change : changes) {
        tree = change.before() == null ? tree : tree.without(key.apply(change.before()));
      }
      for (Difference<T> change : changes) {
        String added = change.after() == null ? "" : key.apply(change.after());
        tree = added.isEmpty() ? tree : tree.with(added, change.latest());
      }
      return tree;
    }
  }
}
