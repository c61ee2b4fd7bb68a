package io.paceline.dns.internal.query;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.dns.ConsulVectorCatalog;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.wire.DnsQuery;
import io.paceline.testing.FuzzRules;
import java.util.List;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.OPTRecord;

/** Fuzz target that sends its input to the server as a query, over UDP and over TCP. */
public final class DnsQueryFuzz {
  /** How many times its size a message may have once its names and bitmaps are expanded. */
  public static final long EXPANSION = 32;

  private static final WireExchange SERVER = server();

  private DnsQueryFuzz() {}

  /** Has Jazzer instrument the server's classes before the time limits start. */
  public static void fuzzerInitialize() {
    fuzzerTestOneInput(new byte[0]);
  }

  public static void fuzzerTestOneInput(byte[] in) {
    check(SERVER, in, false);
    check(SERVER, in, true);
  }

  static WireExchange server() {
    return new WireExchange(
        DnsConfig.builder().reverseZones(List.of("10.in-addr.arpa")).build(),
        ConsulVectorCatalog.load().serviceCatalog());
  }

  /**
   * Asserts that a packet is either dropped, or gets a valid response that has the same ID and fits
   * the size that the packet allows. Returns whether it got a response.
   */
  static boolean check(WireExchange server, byte[] packet, boolean tcp) {
    DnsQuery query =
        FuzzRules.decode(
            EXPANSION * packet.length, () -> DnsQuery.parse(packet, WireExchange.CLIENT, tcp, 0));
    byte[] response = server.send(packet, tcp);
    assertThat(server.counters.failures.sum()).as("internal errors").isZero();
    if (query == null) {
      assertThat(response).isNull();
      return false;
    }
    OPTRecord opt = query.opt();
    int maxUdpBytes = Math.max(512, opt == null ? 0 : opt.getPayloadSize());
    assertThat(requireNonNull(response).length).isLessThanOrEqualTo(tcp ? 65_535 : maxUdpBytes);
    assertThat(response).startsWith(packet[0], packet[1]);
    Header header = WireExchange.parse(response).getHeader();
    assertThat(header.getFlag(Flags.QR)).isTrue();
    if (!query.wellFormed()) {
      assertThat(response.length).as("amplification").isLessThanOrEqualTo(packet.length);
    }
    return true;
  }
}
