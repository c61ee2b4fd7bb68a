package io.paceline.dns;

import org.xbill.DNS.Type;

/**
 * The maximum number of records per type in a response, 0 for no limit. Each client gets a stable
 * subset, and the subsets are spread evenly across clients.
 *
 * <p>The default is what BIND accepts ({@code max-records-per-type}): it answers SERVFAIL where a
 * response has more.
 *
 * @param addresses A records, and AAAA records (Consul's {@code a_record_limit})
 * @param servers SRV records
 * @param pointers PTR records
 * @param texts TXT records
 */
public record RecordLimits(int addresses, int servers, int pointers, int texts) {
  /** 100 of each. */
  public static final RecordLimits DEFAULT = new RecordLimits(100, 100, 100, 100);

  /** No limits. */
  public static final RecordLimits NONE = new RecordLimits(0, 0, 0, 0);

  public RecordLimits {
    requireCount("A record limit", addresses);
    requireCount("SRV record limit", servers);
    requireCount("PTR record limit", pointers);
    requireCount("TXT record limit", texts);
  }

  static void requireCount(String what, int count) {
    if (count < 0) {
      throw new IllegalArgumentException(what + " (" + count + ") must not be negative");
    }
  }

  /** The limit for a record type; the largest {@code int} if there is none. */
  int of(int type) {
    return switch (type) {
      case Type.A, Type.AAAA -> orUnlimited(addresses);
      case Type.SRV -> orUnlimited(servers);
      case Type.PTR -> orUnlimited(pointers);
      case Type.TXT -> orUnlimited(texts);
      default -> Integer.MAX_VALUE;
    };
  }

  static int orUnlimited(int limit) {
    return limit == 0 ? Integer.MAX_VALUE : limit;
  }
}
