package io.paceline.dns.update;

import static io.paceline.dns.update.UpdatableServer.SECRET;
import static io.paceline.dns.update.UpdatableServer.SHOP;
import static io.paceline.dns.update.UpdatableServer.message;
import static io.paceline.dns.update.UpdatableServer.signed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.dns.DnsServer;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.UpdateConfig;
import io.paceline.dns.config.UpdateKey;
import io.paceline.dns.query.WireExchange;
import io.paceline.testing.Promise;
import io.paceline.testing.fakes.FakeSource;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TSIGRecord;
import org.xbill.DNS.Type;

/** RFC 8945, and replays. */
class UpdateSignatureTest {
  private static final String ADD = "add a._web._tcp SRV 0 0 80 n1.node";

  private final Instant beforeStart = Instant.now();
  private final UpdatableServer server = new UpdatableServer("n1");

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  @Promise("D2")
  void unsigned_update_is_refused() throws IOException {
    assertThat(server.send(message(ADD).toWire()).getRcode()).isEqualTo(Rcode.REFUSED);
    assertThat(server.registrations()).isEmpty();
  }

  @Test
  void wrong_key_algorithm_or_secret_gets_an_error_without_a_signature() throws IOException {
    assertThat(rejection(new TSIG(TSIG.HMAC_SHA256, "other", SECRET), Rcode.BADKEY)).isEmpty();
    assertThat(rejection(new TSIG(TSIG.HMAC_MD5, "shop", SECRET), Rcode.BADKEY)).isEmpty();
    assertThat(rejection(new TSIG(TSIG.HMAC_SHA256, "shop", "AAAA"), Rcode.BADSIG)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {-3_600, -1, 3_600})
  void time_beyond_the_fudge_or_before_the_start_gets_a_signed_error(int seconds)
      throws IOException {
    var secret = new SecretKeySpec(Base64.getDecoder().decode(SECRET), "HmacSHA256");
    Clock clock = Clock.fixed(beforeStart.plusSeconds(seconds), ZoneOffset.UTC);

    assertThat(
            rejection(
                new TSIG(TSIG.HMAC_SHA256, WireExchange.name("shop"), secret, clock),
                Rcode.BADTIME))
        .hasSize(32);
  }

  @Test
  void replay_gets_the_first_result_and_does_not_undo_a_deletion() throws IOException {
    byte[] captured = signed(message(ADD), SHOP);
    server.send(captured);
    assertThat(server.registrations()).hasSize(1);
    server.apply("delete a._web._tcp");

    assertThat(server.send(captured).getRcode()).isEqualTo(Rcode.NOERROR);
    captured[0]++; // the signature covers the original ID, so that forwarders can change this one
    assertThat(server.send(captured).getRcode()).isEqualTo(Rcode.NOERROR);
    assertThat(server.registrations()).isEmpty();
  }

  @Test
  void removed_key_is_rejected_and_its_return_does_not_permit_a_replay() throws IOException {
    byte[] captured = signed(message(ADD), SHOP);
    server.send(captured);
    server.apply("delete a._web._tcp");

    server.keys = List.of();
    rejection(SHOP, Rcode.BADKEY);

    byte[] secret = Base64.getDecoder().decode(SECRET);
    server.keys = List.of(UpdateKey.of("shop", secret, List.of("*")));
    assertThat(server.send(captured).getRcode()).isEqualTo(Rcode.NOERROR);
    assertThat(server.registrations()).isEmpty();
    server.apply("add a._db._tcp SRV 0 0 80 n1.node");
  }

  @Test
  void change_of_any_signed_byte_is_detected() throws IOException {
    byte[] wire = signed(message(ADD), SHOP);

    for (int at = 2; at < wire.length; at++) { // the ID may change
      byte[] changed = wire.clone();
      changed[at] ^= 1;
      assertThat(isAuthentic(changed)).as("byte %d", at).isFalse();
    }
    assertThat(isAuthentic(wire)).isTrue();
  }

  private boolean isAuthentic(byte[] wire) {
    try {
      SignedRequest request = SignedRequest.verify(wire, true, () -> server.keys);
      return request.key() != null && request.error() == Rcode.NOERROR;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void truncated_signature_is_rejected() throws IOException {
    Message update = message(ADD);
    TSIGRecord whole = SHOP.generate(update, update.toWire(), Rcode.NOERROR, null);
    update.addRecord(
        new TSIGRecord(
            whole.getName(),
            DClass.ANY,
            0,
            whole.getAlgorithm(),
            whole.getTimeSigned(),
            whole.getFudge(),
            Arrays.copyOf(whole.getSignature(), 16),
            whole.getOriginalID(),
            0,
            null),
        Section.ADDITIONAL);

    assertThat(server.send(update.toWire()).getTSIG().getError()).isEqualTo(Rcode.BADTRUNC);
    assertThat(server.registrations()).isEmpty();
  }

  @Test
  void update_that_a_full_window_has_evicted_is_too_old() {
    var window = new ReplayWindow<String>(0, 2);
    for (int second = 1; second <= 3; second++) {
      assertThat(window.once(second, Bytes.utf8("mac" + second), () -> "first")).isEqualTo("first");
    }

    assertThat(window.once(1, Bytes.utf8("mac1"), () -> "again")).isNull();
    assertThat(window.once(2, Bytes.utf8("mac2"), () -> "again")).isEqualTo("first");
  }

  @Test
  void signed_query_gets_a_signed_response() throws IOException {
    Message response = server.send(WireExchange.message("n1.node.consul", Type.A, DClass.IN), SHOP);

    assertThat(response.getSection(Section.ANSWER)).hasSize(1);
  }

  @Test
  void keys_need_a_registry() {
    var keys = List.of(UpdateKey.of("web", new byte[32], List.of("web")));
    DnsConfig config =
        DnsConfig.builder().node("n1").updates(UpdateConfig.builder().keys(keys).build()).build();

    assertThatThrownBy(() -> DnsServer.start(config, new FakeSource().front()))
        .hasMessageContaining("need a registry");
  }

  /** Returns the signature of the response. */
  private byte[] rejection(TSIG key, int error) throws IOException {
    Message response = server.send(signed(message(ADD), key));
    assertThat(response.getRcode()).isEqualTo(Rcode.NOTAUTH);
    assertThat(response.getTSIG().getError()).isEqualTo(error);
    assertThat(server.registrations()).isEmpty();
    return response.getTSIG().getSignature();
  }
}
