package io.paceline.consul.merge;

import io.paceline.common.validation.Names;
import java.util.List;

/**
 * The names of the services that gossip and Consul share. Their instances are merged into one view.
 * Every other name that Consul knows is served only from Consul. Consul's ACLs decide which
 * instances there are, and no member of the gossip cluster can add, change or hide one.
 *
 * <p>Each entry is either an exact name or a prefix that ends in {@code *}; {@code *} alone means
 * every service. Names are case-insensitive, as in Consul and in DNS. The {@code consul} service is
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
    for (int i = 0; i < names.size(); i++) { // lookups call this, and a stream would allocate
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
