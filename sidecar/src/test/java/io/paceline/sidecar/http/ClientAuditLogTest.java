package io.paceline.sidecar.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.paceline.gossip.internal.transport.Faults;
import io.paceline.http.internal.access.AuditLog;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permissions;
import io.paceline.testing.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class ClientAuditLogTest {
  /**
   * The two refusals must be counted separately, because {@link Faults} immediately logs the first
   * occurrence of each kind.
   */
  @Test
  @Promise("T7")
  void a_flood_without_a_token_does_not_hide_the_refusal_of_a_token() {
    Faults faults = new Faults(ClientAuditLogTest.class);
    AuditLog audit =
        new ClientAuditLog(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), faults);

    for (int i = 0; i < 100; i++) {
      audit.refused(
          Identity.anonymous(Permissions.NONE), "GET /metrics", "lacks the read permission");
    }
    audit.refused(
        Identity.ofToken("web", Permissions.NONE), "GET /metrics", "lacks the read permission");

    assertThat(faults.counts())
        .containsOnly(
            entry("request refused: no known token", 100L),
            entry("request refused: the token lacks a permission", 1L));
  }
}
