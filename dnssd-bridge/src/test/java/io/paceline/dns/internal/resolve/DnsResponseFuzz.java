package io.paceline.dns.internal.resolve;

import static io.paceline.dns.internal.query.DnsQueryFuzz.EXPANSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.query.QueryOutcome.Forwarded;
import io.paceline.dns.internal.query.QueryProcessor;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.dns.internal.wire.DnsCodec;
import io.paceline.testing.FuzzRules;
import io.paceline.testing.fakes.FakeSource;
import java.util.List;
import org.xbill.DNS.Message;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * Fuzz target that treats its input as a recursor's response. It is relayed to a client, and used
 * to resolve the host name of an instance.
 */
public final class DnsResponseFuzz {
  private static final String HOST = "example";
  private static final QueryProcessor SERVER =
      new WireExchange(
              DnsConfig.builder().recursors(List.of("127.0.0.1")).build(),
              new FakeSource().serviceCatalog())
          .processor;

  private DnsResponseFuzz() {}

  /** Has Jazzer instrument the server's classes before the time limits start. */
  public static void fuzzerInitialize() {
    fuzzerTestOneInput(new byte[0]);
  }

  public static void fuzzerTestOneInput(byte[] in) {
    Message response = FuzzRules.decode(EXPANSION * in.length, () -> DnsCodec.decodeResponse(in));
    if (response != null) {
      assertThat(relay(response, false).length).isLessThanOrEqualTo(512);
      assertThat(relay(response, true).length).isLessThanOrEqualTo(65_535);
      resolve(response, Type.A);
      resolve(response, Type.AAAA);
    }
  }

  private static byte[] relay(Message response, boolean tcp) {
    var forwarded =
        (Forwarded) SERVER.respond(WireExchange.query(HOST, Type.A), WireExchange.CLIENT, tcp, 0);
    return SERVER.relay(forwarded, response).response();
  }

  private static void resolve(Message response, int type) {
    HostRecords host =
        HostRecords.of(new HostQuery(WireExchange.name(HOST), type, false), response, 0);
    for (List<Record> cached : List.of(host.aliases(), host.records(), host.authority())) {
      assertThat(host.withTtl(cached, 0))
          .hasSizeLessThanOrEqualTo(HostRecords.MAX_RECORDS)
          .doesNotContainNull();
    }
  }
}
