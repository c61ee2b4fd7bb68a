package io.paceline.dns.internal.wire;

import io.paceline.dns.internal.records.ExtendedError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.EDNSOption.Code;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.GenericEDNSOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.TcpKeepaliveOption;

/** Builds OPT records (RFC 6891). Immutable. */
public final class EdnsWriter {
  /** The size limit of a UDP response, except over loopback (DNS Flag Day 2020). */
  public static final int MAX_UDP_PAYLOAD = 1_232;

  private final int keepAliveTenths;

  public EdnsWriter(Duration idleTimeout) {
    this.keepAliveTenths = (int) Math.min(0xffff, idleTimeout.toMillis() / 100);
  }

  /**
   * Adds an OPT record to a response, if the query has one.
   *
   * @param dependsOnClient whether a client in another subnet could get other records (RFC 7871
   *     section 7.2.1)
   */
  public void addOpt(
      Message response,
      DnsQuery query,
      int rcode,
      @Nullable ExtendedError error,
      boolean dependsOnClient) {
    if (query.opt() == null) {
      return;
    }
    List<EDNSOption> options = new ArrayList<>();
    byte[] subnet = query.optionData(Code.CLIENT_SUBNET);
    if (subnet != null) {
      subnet[DnsQuery.SUBNET_SCOPE_AT] = (byte) (dependsOnClient ? query.subnetSource() : 0);
      options.add(new GenericEDNSOption(Code.CLIENT_SUBNET, subnet));
    }
    if (error != null) {
      options.add(new GenericEDNSOption(Code.EDNS_EXTENDED_ERROR, error.data));
    }
    if (query.overTcp() && query.optionData(Code.TCP_KEEPALIVE) != null) {
      options.add(new TcpKeepaliveOption(keepAliveTenths));
    }
    response.addRecord(opt(query, rcode, options), Section.ADDITIONAL);
  }

  /** Returns the query for a recursor. EDNS is hop-by-hop, so no option is forwarded. */
  public static byte[] upstreamQuery(DnsQuery query) {
    Message message = query.echo();
    message.addRecord(opt(query, Rcode.NOERROR, List.of()), Section.ADDITIONAL);
    return message.toWire();
  }

  private static OPTRecord opt(DnsQuery query, int rcode, List<EDNSOption> options) {
    OPTRecord received = query.opt();
    int flags = received == null ? 0 : received.getFlags() & ExtendedFlags.DO;
    return new OPTRecord(MAX_UDP_PAYLOAD, rcode >> 4, 0, flags, options);
  }
}
