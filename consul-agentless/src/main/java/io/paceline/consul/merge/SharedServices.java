package io.paceline.consul.merge;

import io.paceline.common.validation.Names;
import java.util.List;

/**
 * The services whose gossip and Consul instances are merged into one view. Any other service known
 * to Consul is served only from Consul, so Consul's ACLs control its instances and gossip members
 * cannot add, change or hide them.
 *
 * <p>Each entry is either an exact name or a prefix ending in {@code *}; {@code *} alone matches
 * every service. Names are case-insensitive, as in Consul and DNS. The {@code consul} service is
 * never shared, because clients use it to find the Consul servers.
 */
public final class SharedServices {
  /** No service is shared. */
  public static final SharedServices NONE = new SharedServices(List.of());

  private static final String SERVERS = "consul";

  private final List<String> names;

  private SharedServices(List<String> names) {
    this.names = names;
  }

  /**
   * Parses the given names.
   *
   * @throws IllegalArgumentException if an entry is not a name, a prefix or {@code *}
   */
  public static SharedServices of(List<String> names) {
    return new SharedServices(names.stream().map(SharedServices::checked).toList());
  }

  private static String checked(String name) {
    int star = name.indexOf('*');
    if (name.isBlank() || (star >= 0 && star < name.length() - 1)) {
      throw new IllegalArgumentException(
          "shared service (\"" + name + "\") must be a name, a prefix that ends in *, or *");
    }
    String lowerCase = Names.lowerCase(name);
    if (lowerCase.equals(SERVERS)) {
      throw new IllegalArgumentException(
          "service \"" + name + "\" cannot be shared: clients use it to find the Consul servers");
    }
    return lowerCase;
  }

  /** Returns whether the service with the given name is shared. */
  public boolean contains(String service) {
    // Use an indexed loop to avoid allocating on the lookup path.
    for (int i = 0; i < names.size(); i++) {
      if (Names.matches(names.get(i), service)) {
        return !Names.equal(service, SERVERS);
      }
    }
    return false;
  }

  /** Returns the configured names, in lower case. */
  @Override
  public String toString() {
    return names.toString();
  }
}
