package io.paceline.consul.read;

import io.paceline.common.validation.Names;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the service names owned by Consul, meaning all names seen there since startup. A name is
 * retained after its last instance is deregistered, so that a gossip member cannot hijack it.
 *
 * <p>Until the service list has been read, any name might belong to Consul. The list saved by the
 * previous run is used in the meantime, so that a Consul outage at startup does not hide
 * gossip-only services.
 *
 * <p>Updated on the driver thread and readable from any thread.
 */
public final class ConsulNames {
  /**
   * The maximum number of names to retain for services that no longer exist. The limit is needed
   * because some clusters generate a new name for every job.
   */
  static final int PAST_MAX = 10_000;

  private final ServiceNameStore store;

  // Stored in lowercase, because Consul compares names case-insensitively.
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

  /** Returns whether this service name has been seen in Consul, now or in the past. */
  public boolean contains(String service) {
    return names.contains(Names.lowerCase(service));
  }

  /** Returns whether all of Consul's service names are known. */
  public boolean isComplete() {
    return complete;
  }

  /**
   * Records that the service exists in Consul.
   *
   * @return whether there is a change to {@link #save}
   */
  boolean add(String service) {
    String name = Names.lowerCase(service);
    names.add(name);
    return complete && present.add(name);
  }

  /**
   * Records the lowercase service names returned by a server. The list may be incomplete because of
   * ACL filtering.
   */
  void onList(Set<String> listed) {
    names.addAll(listed);
    if (names.size() > listed.size() + PAST_MAX) {
      names.retainAll(listed);
    }
  }

  /** Like {@link #onList}, but for a list that is known not to be filtered by ACLs. */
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
