package io.paceline.faults.history;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;

/**
 * The result of a query, in an API-independent form.
 *
 * @param endpoints the endpoints, ordered by port. The list is empty unless the kind is {@link
 *     Kind#CURRENT} or {@link Kind#STALE}
 * @param detail API-specific information, such as a response code
 */
public record Reply(Kind kind, List<Endpoint> endpoints, String detail) {
  public enum Kind {
    /** The reply lists healthy instances. */
    CURRENT,
    /** The reply lists healthy instances, but is marked as stale. */
    STALE,
    /** The service has no healthy instance: NXDOMAIN, no records, or an empty list. */
    NEGATIVE,
    /** The member reports that the service's state is unknown. */
    UNKNOWN,
    /** No response arrived. */
    NONE
  }

  /** The address and port that a client would connect to. */
  public record Endpoint(String address, int port) {
    /** Expands an abbreviated IPv6 address, because the APIs abbreviate addresses differently. */
    public Endpoint {
      if (address.contains("::")) {
        try {
          address = InetAddress.getByName(address).getHostAddress();
        } catch (UnknownHostException e) {
          throw new IllegalArgumentException("not an IPv6 address: " + address, e);
        }
      }
    }

    @Override
    public String toString() {
      return address + ":" + port;
    }
  }

  public Reply {
    endpoints = endpoints.stream().sorted(Comparator.comparingInt(Endpoint::port)).toList();
  }

  /**
   * Creates a successful reply. A reply without endpoints counts as negative, even if it is marked
   * as stale.
   */
  public static Reply of(List<Endpoint> endpoints, boolean stale, String detail) {
    Kind found = stale ? Kind.STALE : Kind.CURRENT;
    return new Reply(endpoints.isEmpty() ? Kind.NEGATIVE : found, endpoints, detail);
  }

  public static Reply unknown(String reason) {
    return new Reply(Kind.UNKNOWN, List.of(), reason);
  }

  public static Reply none(String reason) {
    return new Reply(Kind.NONE, List.of(), reason);
  }

  @Override
  public String toString() {
    return kind + (endpoints.isEmpty() ? "" : " " + endpoints) + " (" + detail + ")";
  }
}
