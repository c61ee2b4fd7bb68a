package io.paceline.dns.internal.wire;

import org.xbill.DNS.DClass;
import org.xbill.DNS.EDNSOption.Code;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/**
 * Parses a query in place and decides whether to drop, reject or answer it. Makes a single pass,
 * never throws or allocates, and knows nothing about zones. Stateless.
 *
 * <p>We can't use a library parser, because even if a later section is malformed, the FORMERR
 * response must echo the query's ID and question.
 */
public final class QueryParser {
  /**
   * Indicates that the message must be dropped. For example, replying to a response could create a
   * loop between servers.
   */
  public static final int DROP = -1;

  private static final int NAME_BYTES_MAX = 255;
  private static final int LABEL_BYTES_MAX = 63;
  private static final int POINTER = 0xc0;
  private static final int FIXED_BYTES = 10;
  private static final int UDP_PAYLOAD_MIN = 512;

  private static final int BROKEN = -1;

  private QueryParser() {}

  /**
   * Parses the message into the query's fields.
   *
   * @return {@link #DROP}, NOERROR for a valid query, or the rcode of the error
   */
  public static int parse(DnsQuery query) {
    query.clear();
    if (query.size < DnsQuery.HEADER_BYTES) {
      return DROP;
    }
    query.id = query.u16(0);
    query.flags = query.u16(2);
    if ((query.flags & DnsQuery.FLAG_QR) != 0) {
      return DROP;
    }
    return switch (query.opcode()) {
      case Opcode.QUERY -> parseSections(query);
      case Opcode.UPDATE -> Rcode.REFUSED;
      default -> Rcode.NOTIMP;
    };
  }

  private static int parseSections(DnsQuery query) {
    int questions = query.u16(4);
    int answers = query.u16(6);
    int authorities = query.u16(8);
    int additionals = query.u16(10);
    if (questions > 1 || answers > 0) {
      return Rcode.FORMERR;
    }
    int at = DnsQuery.HEADER_BYTES;
    if (questions == 1) {
      at = readQuestion(query);
    }
    if (authorities > 0) {
      // Only an IXFR query has an authority record: the client's SOA (RFC 1995 section 3).
      at = authorities == 1 && query.type == Type.IXFR ? skipRecord(query, at) : BROKEN;
    }
    for (int i = 0; i < additionals && at != BROKEN; i++) {
      at = readAdditional(at, query);
    }
    if (at != query.size) {
      query.clearEdns();
      return Rcode.FORMERR;
    }
    return verdict(query);
  }

  private static int verdict(DnsQuery query) {
    if (query.edns && query.ednsVersion != 0) {
      return Rcode.BADVERS;
    }
    if (!query.hasQuestion()) {
      // A query with no question may still request a cookie (RFC 7873 section 5.4).
      return query.cookieBytes > 0 ? Rcode.NOERROR : Rcode.FORMERR;
    }
    return switch (query.type) {
      case Type.OPT, Type.TSIG, Type.TKEY -> Rcode.FORMERR;
      case Type.MAILA, Type.MAILB -> query.dclass == DClass.IN ? Rcode.NOTIMP : Rcode.REFUSED;
      case Type.AXFR, Type.IXFR -> Rcode.REFUSED;
      default -> query.dclass == DClass.IN ? Rcode.NOERROR : Rcode.REFUSED;
    };
  }

  /**
   * Reads the question and hashes its name. Returns the offset after the question, or {@link
   * #BROKEN}.
   */
  private static int readQuestion(DnsQuery query) {
    int size = query.size;
    int at = DnsQuery.HEADER_BYTES;
    int hash = 0;
    int lastUpperAt = -1;
    while (true) {
      if (at >= size || at - DnsQuery.HEADER_BYTES >= NAME_BYTES_MAX) {
        return BROKEN;
      }
      int length = query.u8(at);
      if (length > LABEL_BYTES_MAX || at + 1 + length > size) {
        return BROKEN; // a pointer, an unknown label type, or a truncated label
      }
      hash = hash * 31 + length;
      for (int i = at + 1; i <= at + length; i++) {
        byte letter = query.bytes[i];
        int lower = lowerCase(letter);
        lastUpperAt = lower == letter ? lastUpperAt : i - DnsQuery.HEADER_BYTES;
        hash = hash * 31 + lower;
      }
      at += 1 + length;
      if (length == 0) {
        break;
      }
    }
    if (at + 4 > size || at - DnsQuery.HEADER_BYTES > NAME_BYTES_MAX) {
      return BROKEN;
    }
    query.nameBytes = at - DnsQuery.HEADER_BYTES;
    query.nameHash = hash;
    query.lastUpperAt = lastUpperAt;
    query.type = query.u16(at);
    query.dclass = query.u16(at + 2);
    return at + 4;
  }

  /** Lowercases an ASCII letter. DNS ignores case only for A to Z (RFC 4343). */
  static int lowerCase(byte b) {
    return b >= 'A' && b <= 'Z' ? b + ('a' - 'A') : b;
  }

  private static int readAdditional(int at, DnsQuery query) {
    int fixed = skipName(query, at);
    int next = skipRecord(query, at);
    if (next == BROKEN || query.u16(fixed) != Type.OPT) {
      return next;
    }
    boolean ownedByRoot = fixed == at + 1;
    if (query.edns || !ownedByRoot) {
      return BROKEN;
    }
    query.edns = true;
    query.udpPayload = Math.max(UDP_PAYLOAD_MIN, query.u16(fixed + 2));
    query.ednsVersion = query.u8(fixed + 5);
    query.dnssecOk = (query.u16(fixed + 6) & ExtendedFlags.DO) != 0;
    return readOptions(fixed + FIXED_BYTES, next, query) ? next : BROKEN;
  }

  private static boolean readOptions(int from, int end, DnsQuery query) {
    int at = from;
    while (at < end) {
      if (at + 4 > end) {
        return false;
      }
      int code = query.u16(at);
      int length = query.u16(at + 2);
      at += 4;
      if (at + length > end || !readOption(code, at, length, query)) {
        return false;
      }
      at += length;
    }
    return true;
  }

  private static boolean readOption(int code, int at, int length, DnsQuery query) {
    switch (code) {
      case Code.COOKIE -> {
        query.cookieAt = at;
        query.cookieBytes = length;
        return ServerCookies.isLegalLength(length);
      }
      case Code.CLIENT_SUBNET -> {
        query.subnetAt = at;
        query.subnetBytes = length;
        return isLegalSubnet(query, at, length);
      }
      case Code.TCP_KEEPALIVE -> query.keepAlive = true;
      default -> {}
    }
    return true;
  }

  /**
   * Validates a client subnet option. The address must be just long enough for the source prefix,
   * and the remaining bits must be zero (RFC 7871 section 6).
   */
  private static boolean isLegalSubnet(DnsQuery in, int at, int length) {
    if (length < 4) {
      return false;
    }
    int family = in.u16(at);
    int source = in.u8(at + 2);
    int scope = in.u8(at + 3);
    int sourceMax = family == 1 ? 32 : family == 2 ? 128 : 0;
    if (source > sourceMax || scope != 0 || length != 4 + (source + 7) / 8) {
      return false;
    }
    int unusedBits = (8 - source % 8) % 8;
    return (in.u8(at + length - 1) & ((1 << unusedBits) - 1)) == 0;
  }

  private static int skipRecord(DnsQuery query, int at) {
    int fixed = skipName(query, at);
    int size = query.size;
    if (fixed == BROKEN || fixed + FIXED_BYTES > size) {
      return BROKEN;
    }
    int data = query.u16(fixed + 8);
    int next = fixed + FIXED_BYTES + data;
    return next > size ? BROKEN : next;
  }

  /**
   * Skips an owner name, which ends with the root label or a pointer. Pointers are not followed.
   */
  private static int skipName(DnsQuery query, int from) {
    int size = query.size;
    int at = from;
    while (at != BROKEN && at < size && at - from < NAME_BYTES_MAX) {
      int length = query.u8(at);
      if (length == 0) {
        return at + 1;
      }
      if (length >= POINTER) {
        return at + 2 <= size ? at + 2 : BROKEN;
      }
      if (length > LABEL_BYTES_MAX) {
        return BROKEN;
      }
      at += 1 + length;
    }
    return BROKEN;
  }
}
