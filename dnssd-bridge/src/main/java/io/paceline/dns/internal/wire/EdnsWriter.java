package io.paceline.dns.internal.wire;

import io.paceline.dns.internal.records.ExtendedError;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.EDNSOption.Code;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Type;

/**
 * Adds an OPT record to the response if the query had one (RFC 6891). Stateless except for cookies.
 */
public final class EdnsWriter {
  /**
   * The size limit of a UDP response, unless the path MTU is known to allow more. Larger responses
   * may be fragmented, and fragments can be lost or forged.
   */
  public static final int UDP_PAYLOAD_MAX = 1_232;

  private static final int FIXED_BYTES = 11;
  private static final int OPTION_BYTES = 4;

  private final ServerCookies cookies;
  private final int keepAliveTenths;

  public EdnsWriter(ServerCookies cookies, Duration idleTimeout) {

    this.cookies = cookies;
    this.keepAliveTenths = (int) Math.min(0xffff, idleTimeout.toMillis() / 100);
  }

  /** Returns the number of bytes that {@link #write} needs. */
  public int bytes(DnsQuery query, @Nullable ExtendedError extendedError) {
    if (!query.edns) {
      return 0;
    }
    int options = query.cookieBytes > 0 ? OPTION_BYTES + ServerCookies.FULL_BYTES : 0;
    options += query.subnetBytes > 0 ? OPTION_BYTES + query.subnetBytes : 0;
    options += keepsAlive(query) ? OPTION_BYTES + 2 : 0;
    options += extendedError != null ? OPTION_BYTES + extendedError.data.length : 0;
    return FIXED_BYTES + options;
  }

  public void write(
      DnsQuery query,
      int rcode,
      @Nullable ExtendedError extendedError,
      long nowSeconds,
      WireBuffer out) {
    if (!query.edns) {
      return;
    }
    int bytes = bytes(query, extendedError);
    out.u8(0);
    out.u16(Type.OPT);
    out.u16(UDP_PAYLOAD_MAX);
    out.u8(rcode >> 4);
    out.u8(0); // always EDNS version 0
    out.u16(query.dnssecOk ? ExtendedFlags.DO : 0);
    out.u16(bytes - FIXED_BYTES);
    writeCookie(query, nowSeconds, out);
    writeSubnet(query, out);
    if (extendedError != null) {
      byte[] data = extendedError.data;
      out.u16(Code.EDNS_EXTENDED_ERROR).u16(data.length).write(data, 0, data.length);
    }
    if (keepsAlive(query)) {
      out.u16(Code.TCP_KEEPALIVE).u16(2).u16(keepAliveTenths);
    }
  }

  /** Writes the OPT record for an outgoing query. */
  void writeOwn(boolean dnssecOk, WireBuffer out) {
    out.u8(0);
    out.u16(Type.OPT);
    out.u16(UDP_PAYLOAD_MAX);
    out.u16(0);
    out.u16(dnssecOk ? ExtendedFlags.DO : 0);
    out.u16(0);
  }

  /** Returns whether the cookie proves that the source address is genuine (RFC 7873 5.2.4). */
  public boolean hasValidCookie(DnsQuery query, long nowSeconds) {
    return query.cookieBytes == ServerCookies.FULL_BYTES
        && cookies.isValid(cookie(query), query.client.getAddress(), nowSeconds);
  }

  private static byte[] cookie(DnsQuery query) {
    return Arrays.copyOfRange(query.bytes, query.cookieAt, query.cookieAt + query.cookieBytes);
  }

  private void writeCookie(DnsQuery query, long nowSeconds, WireBuffer out) {
    if (query.cookieBytes > 0) {
      out.u16(Code.COOKIE).u16(ServerCookies.FULL_BYTES);
      byte[] issued = cookies.issue(cookie(query), query.client.getAddress(), nowSeconds);
      out.write(issued, 0, issued.length);
    }
  }

  /**
   * Echoes the client subnet option. A scope of 0 means that the response is the same for all
   * clients (RFC 7871 section 7.2.1).
   */
  private static void writeSubnet(DnsQuery query, WireBuffer out) {
    if (query.subnetBytes > 0) {
      out.u16(Code.CLIENT_SUBNET).u16(query.subnetBytes);
      out.write(query.bytes, query.subnetAt, 3);
      out.u8(query.subnetScope);
      out.write(query.bytes, query.subnetAt + 4, query.subnetBytes - 4);
    }
  }

  /**
   * Returns whether to send the keepalive option, which is sent only if the client requested it
   * over TCP (RFC 7828 section 3.3.2).
   */
  private static boolean keepsAlive(DnsQuery query) {
    return query.keepAlive && query.overTcp;
  }
}
