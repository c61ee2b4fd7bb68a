package io.paceline.dns.internal.records;

import io.netty.util.NetUtil;
import io.paceline.catalog.Bytes;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * An IPv4 or IPv6 address.
 *
 * @param bytes the raw address, 4 or 16 bytes long
 */
public record IpAddress(Bytes bytes) {
  private static final int IPV4_BYTES = 4;
  private static final int IPV6_BYTES = 16;

  /**
   * Parses an address literal, or returns null if the text is a host name. Never queries a
   * resolver.
   */
  public static @Nullable IpAddress parse(String text) {
    byte[] bytes = NetUtil.createByteArrayFromIpAddressString(text);
    return bytes == null ? null : new IpAddress(Bytes.wrap(bytes));
  }

  /** Parses the result of {@link #hex}, or returns null if the text is not an address. */
  public static @Nullable IpAddress parseHex(String hex) {
    if (hex.length() != 2 * IPV4_BYTES && hex.length() != 2 * IPV6_BYTES) {
      return null;
    }
    if (!hex.chars().allMatch(HexFormat::isHexDigit)) {
      return null;
    }
    return new IpAddress(Bytes.wrap(HexFormat.of().parseHex(hex)));
  }

  /** Returns 8 or 32 lowercase hex digits, as in the first label of a Consul {@code addr} name. */
  public String hex() {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }

  /** Returns the record type, A or AAAA. */
  public int type() {
    return bytes.size() == IPV4_BYTES ? Type.A : Type.AAAA;
  }

  /** Returns the A or AAAA record; the TTL is in seconds. */
  public Record record(Name owner, long ttl) {
    return Record.newRecord(owner, type(), DClass.IN, ttl, bytes.toByteArray());
  }
}
