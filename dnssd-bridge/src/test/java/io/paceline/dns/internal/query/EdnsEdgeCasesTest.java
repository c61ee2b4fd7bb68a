package io.paceline.dns.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.dns.ConsulVectorCatalog;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.RawQuery;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests EDNS edge cases, including truncation to the advertised payload size. */
class EdnsEdgeCasesTest {
  private static final String WEB = "web.service.consul";
  private static final int[] CLIENT_COOKIE = {1, 2, 3, 4, 5, 6, 7, 8};

  private final WireExchange server =
      new WireExchange(DnsConfig.builder().build(), ConsulVectorCatalog.load().serviceCatalog());

  private Message udp(RawQuery query) {
    return server.udp(query.build());
  }

  private byte[] bytes(RawQuery query) {
    return java.util.Objects.requireNonNull(server.send(query.build(), false), "no response");
  }

  private void assertFormatError(RawQuery query) {
    Message response = udp(query);
    assertThat(response.getRcode()).isEqualTo(Rcode.FORMERR);
    assertThat(response.getHeader().getID()).isEqualTo(0x1234);
    assertThat(response.getSection(Section.ANSWER)).isEmpty();
    assertThat(response.getSection(Section.ADDITIONAL)).hasSize(1);
    assertThat(opt(response).getOptions()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 255})
  void edns_version_beyond_0_is_badvers_with_version_0(int version) {
    Message response = udp(RawQuery.of(WEB, Type.A).opt(0, 1232, version, 0));
    assertThat(response.getRcode()).isEqualTo(Rcode.BADVERS);
    assertThat(opt(response).getVersion()).isZero();
    assertThat(response.getSection(Section.ANSWER)).isEmpty();
  }

  @Test
  void unknown_edns_options_and_flags_are_ignored_and_do_is_copied() {
    byte[] unknown = RawQuery.option(0xfde9, 1, 2, 3);
    Message response = udp(RawQuery.of(WEB, Type.A).opt(0, 1232, 0, 0xffff, unknown));
    assertThat(response.getSection(Section.ANSWER)).hasSize(3);
    assertThat(opt(response).getOptions()).isEmpty();
    assertThat(opt(response).getFlags()).isEqualTo(0x8000);
    assertThat(opt(udp(RawQuery.of(WEB, Type.A).opt(1232))).getFlags()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 30, 511, 512})
  void edns_size_below_512_counts_as_512(int size) {
    byte[] response = bytes(RawQuery.of("many.service.consul", Type.SRV).opt(size));
    assertThat(response).hasSizeBetween(400, 512);
    assertThat(WireExchange.parse(response).getHeader().getFlag(Flags.TC)).isTrue();
    assertThat(WireExchange.parse(response).getOPT()).isNotNull();
  }

  @Test
  void two_opt_records_are_a_format_error() {
    assertFormatError(RawQuery.of(WEB, Type.A).opt(1232).opt(1232));
  }

  @Test
  void opt_with_an_owner_is_a_format_error() {
    assertFormatError(RawQuery.of(WEB, Type.A).opt('x', 1232, 0, 0));
  }

  @Test
  void edns_options_that_overrun_are_a_format_error() {
    assertFormatError(RawQuery.of(WEB, Type.A).opt(1232, new byte[] {0, 3, 0, 9, 1}));
    assertFormatError(RawQuery.of(WEB, Type.A).opt(1232, new byte[] {0, 3, 0}));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 7, 9, 15, 41, 100})
  void cookie_of_an_illegal_length_is_a_format_error(int length) {
    byte[] option = RawQuery.option(10, new int[length]);
    assertFormatError(RawQuery.of(WEB, Type.A).opt(1232, option));
  }

  @Test
  void cookie_is_ignored() {
    Message response = udp(RawQuery.of(WEB, Type.A).opt(1232, RawQuery.option(10, CLIENT_COOKIE)));
    assertThat(response.getSection(Section.ANSWER)).hasSize(3);
    assertThat(opt(response).getOptions()).isEmpty();
  }

  @Test
  void client_subnet_comes_back_with_scope_0() {
    byte[] subnet = RawQuery.option(8, 0, 1, 24, 0, 192, 0, 2);
    Message response = udp(RawQuery.of(WEB, Type.A).opt(1232, subnet));
    EDNSOption option = opt(response).getOptions(8).get(0);
    assertThat(option).hasToString("{edns-client-subnet: 192.0.2.0/24, scope netmask 0}");
  }

  @Test
  void client_subnet_that_is_malformed_is_a_format_error() {
    byte[][] wrong = {
      RawQuery.option(8, 0, 1, 24),
      RawQuery.option(8, 0, 1, 33, 0, 1, 2, 3, 4, 5),
      RawQuery.option(8, 0, 1, 24, 0, 192, 0),
      RawQuery.option(8, 0, 1, 24, 24, 192, 0, 2),
      RawQuery.option(8, 0, 1, 23, 0, 192, 0, 3),
    };
    for (byte[] each : wrong) {
      assertFormatError(RawQuery.of(WEB, Type.A).opt(1232, each));
    }
  }

  @Test
  void large_response_loses_its_additional_records_first_and_is_then_truncated() {
    byte[] query = WireExchange.query("many.service.consul", Type.SRV, 1_000);
    byte[] response = server.send(query, false);
    assertThat(response).hasSizeLessThanOrEqualTo(1_000);
    Message parsed = WireExchange.parse(response);
    assertThat(parsed.getSection(Section.ANSWER)).hasSize(20);
    assertThat(parsed.getSection(Section.ADDITIONAL)).hasSizeBetween(2, 15);
    assertThat(parsed.getHeader().getFlag(Flags.TC)).isFalse();
    Message cut = server.udp(WireExchange.query("many.service.consul", Type.SRV, 700));
    assertThat(cut.getHeader().getFlag(Flags.TC)).isTrue();
    assertThat(cut.getOPT()).isNotNull();
    assertThat(cut.getSection(Section.ADDITIONAL)).hasSize(1);
  }

  @Test
  void refused_responses_have_an_extended_error() {
    assertThat(extendedError(RawQuery.of("example.com", Type.A))).isEqualTo(20);
    assertThat(extendedError(RawQuery.of("consul", Type.AXFR))).isEqualTo(21);
    assertThat(extendedError(RawQuery.of("nosuch.service.consul", Type.A))).isEqualTo(-1);
    assertThat(server.udp(RawQuery.of("example.com", Type.A).build()).getOPT())
        .as("without EDNS nothing is said")
        .isNull();
  }

  private int extendedError(RawQuery query) {
    var options =
        server
            .udp(query.opt(1_232).build())
            .getOPT()
            .getOptions(EDNSOption.Code.EDNS_EXTENDED_ERROR);
    return options.isEmpty() ? -1 : ((ExtendedErrorCodeOption) options.get(0)).getErrorCode();
  }

  @Test
  void keepalive_is_sent_over_tcp_on_request_and_never_over_udp() {
    byte[] query = RawQuery.of(WEB, Type.A).opt(1232, RawQuery.option(11)).build();
    EDNSOption option = opt(server.tcp(query)).getOptions(11).get(0);
    assertThat(option).hasToString("{edns-tcp-keepalive: 100}");
    assertThat(opt(server.udp(query)).getOptions(11)).isEmpty();
    assertThat(opt(server.tcp(RawQuery.of(WEB, Type.A).opt(1232).build())).getOptions(11))
        .isEmpty();
  }

  private static OPTRecord opt(Message response) {
    OPTRecord opt = response.getOPT();
    if (opt == null) {
      throw new AssertionError("no OPT in " + response);
    }
    return opt;
  }
}
