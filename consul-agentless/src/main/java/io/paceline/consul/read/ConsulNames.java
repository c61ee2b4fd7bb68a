package io.paceline.consul.read;

import io.paceline.common.validation.Names;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The service names that belong to Consul: all names seen there since startup. A name stays when
 * its last instance is deregistered. Otherwise any member of the gossip cluster could take the name
 * over at that moment.
 *
 * <p>Until the list of services has been read, any name may belong to Consul. The list that a
 * previous run stored is used in the meantime, so that a Consul outage at startup does not hide
 * gossip-only services.
 *
 * <p>The driver thread changes the names, and any thread may read them.
 */
public final class ConsulNames {
  /** The limit on names without instances. Some clusters generate a name for each job. */
  static final int PAST_MAX = 10_000;

  private final ServiceNameStore store;

  // In lower case, because Consul compares names case-insensitively.
  private final Set<String> names = ConcurrentHashMap.newKeySet();

  /** The last complete list, plus later additions. */
  private final Set<String> present = new HashSet<>();

  private volatile boolean complete;

  private Set<String> stored;

  public ConsulNames(ServiceNameStore store) {
    this.store = store;
    this.stored = store.read().orElse(Set.of());
    this.names.addAll(stored);
    this.present.addAll(stored);
    this.complete = !stored.isEmpty();
  }

  /** Returns whether Consul is known to have this name now, or to have had it earlier. */
  public boolean contains(String service) {
    return names.contains(Names.lowerCase(service));
  }

  /** Returns whether all of Consul's service names are known. */
  public boolean isComplete() {
    return complete;
  }

  /**
   * Records that Consul has a service of this name.
   *
   * @return whether there is something new to {@link #save}
   */
  boolean add(String service) {
    String name = Names.lowerCase(service);
    names.add(name);
    return complete && present.add(name);
  }

  /** Records the lower-case names that a server has listed. ACLs may have hidden other names. */
  void onList(Set<String> listed) {
    names.addAll(listed);
    if (names.size() > listed.size() + PAST_MAX) {
      names.retainAll(listed);
    }
  }

  /** Records a list like {@link #onList}, when ACLs are known to have hidden nothing. */
  void onWholeList(Set<String> listed) {
    onList(listed);
    present.clear();
    present.addAll(listed);
    complete = true;
    save();
  }

  /**
   * Returns whether the given list contains every name from the last complete list, which means
   * that ACLs hid none of them.
   */
  boolean isKeptBy(Set<String> listed) {
    return complete && listed.containsAll(present);
  }

  /** Persists Consul's current service names if they have changed. */
  void save() {
    if (!present.equals(stored)) {
      stored = Set.copyOf(present);
      store.write(stored);
    }
  }
}
