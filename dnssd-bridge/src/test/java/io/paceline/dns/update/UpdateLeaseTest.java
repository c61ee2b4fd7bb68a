package io.paceline.dns.update;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.dns.config.UpdateConfig;
import io.paceline.gossip.GossipConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.GenericEDNSOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** RFC 9664. The timing of TTL checks is tested with the registry, in virtual time. */
class UpdateLeaseTest {
  private static final String ID = "a._web._tcp";
  private static final String ADD = "add a._web._tcp SRV 0 0 80 host; add host A 10.0.0.7";

  @TempDir Path data;

  @ParameterizedTest
  @CsvSource({
    "00000258,00000258,600",
    "00000000,0000001e,30",
    "ffffffff,00015180,86400",
    "0000025800093a80,0000025800000258,600"
  })
  void response_has_the_granted_lease_in_the_form_of_the_request(
      String requested, String granted, int seconds) throws IOException {
    try (var server = new UpdatableServer("n1")) {
      assertThat(request(server, requested).getOPT().getOptions()).containsExactly(option(granted));
      assertThat(lease(server).interval()).hasSeconds(seconds);
    }
  }

  @Test
  void malformed_option_changes_nothing() throws IOException {
    try (var server = new UpdatableServer("n1")) {
      assertThat(request(server, "0258").getRcode()).isEqualTo(Rcode.FORMERR);
      assertThat(server.registrations()).isEmpty();
    }
  }

  @Test
  void default_is_two_hours_and_only_the_records_of_an_instance_renew_it() throws IOException {
    try (var server = new UpdatableServer("n1")) {
      server.apply(ADD);
      HealthCheck first = lease(server);
      assertThat(first.interval()).hasHours(2);

      server.apply("add b._web._tcp SRV 0 0 81 host; add host A 10.0.0.8");
      assertThat(lease(server)).isSameAs(first);
      server.apply(ADD);
      assertThat(lease(server)).isNotSameAs(first);
    }
  }

  @Test
  void renewal_revives_an_instance_that_has_just_expired() throws IOException {
    try (var server = new UpdatableServer("n1")) {
      server.apply(ADD);
      server.node.registry().report(ID, lease(server).id(), CheckResult.critical("expired")).join();
      assertThat(server.query(ID, Type.SRV)).isEmpty();

      server.apply(ADD);
      assertThat(server.query(ID, Type.SRV)).hasSize(1);
    }
  }

  @Test
  void without_a_default_only_a_requested_lease_expires() throws IOException {
    try (var server = stored(UpdateConfig.builder().noDefaultLease())) {
      request(server, "00000258");
      assertThat(lease(server).interval()).hasMinutes(10);

      server.apply(ADD);
      assertThat(server.registrations().get(0).checks()).isEmpty();
    }
  }

  @Test
  void registration_can_be_changed_after_a_restart_and_still_expires() throws IOException {
    UpdateConfig.Builder brief = UpdateConfig.builder().defaultLease(Duration.ofSeconds(1));
    try (var server = stored(brief)) {
      request(server, "00000258");
    }
    try (var server = stored(brief)) {
      assertThat(server.query("web.service.consul.", Type.A)).containsExactly("10.0.0.7");
      assertThat(lease(server).interval()).hasMinutes(10);
      server.apply("add a._web._tcp TXT lease=1s");
    }
    try (var server = stored(UpdateConfig.builder().noDefaultLease())) {
      await().until(() -> server.registrations().isEmpty());
    }
  }

  private UpdatableServer stored(UpdateConfig.Builder config) {
    return new UpdatableServer(GossipConfig.local("n1").dataDirectory(data), config);
  }

  private static HealthCheck lease(UpdatableServer server) {
    return requireNonNull(server.node.registry().checks().get("lease:" + ID)).check();
  }

  private static EDNSOption option(String hex) {
    return new GenericEDNSOption(UpdateLease.OPTION, HexFormat.of().parseHex(hex));
  }

  private static Message request(UpdatableServer server, String hex) throws IOException {
    Message update = UpdatableServer.message(ADD);
    update.addRecord(new OPTRecord(1_232, 0, 0, 0, option(hex)), Section.ADDITIONAL);
    return server.send(update, UpdatableServer.SHOP);
  }
}
