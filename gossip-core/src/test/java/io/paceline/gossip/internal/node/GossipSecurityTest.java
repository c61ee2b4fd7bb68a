package io.paceline.gossip.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.Encryption;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class GossipSecurityTest {
  @Test
  @Promise("G5")
  void the_plaintext_warning_names_each_risk() {
    assertThat(risk(false, Encryption.REQUIRE).orElseThrow()).contains("NOT ENCRYPTED", "join");
    assertThat(risk(true, Encryption.SEND).orElseThrow()).contains("ACCEPTS UNENCRYPTED", "join");
    assertThat(risk(true, Encryption.ACCEPT).orElseThrow()).contains("SENT UNENCRYPTED", "join");
    assertThat(risk(true, Encryption.REQUIRE)).isEmpty();
  }

  private static Optional<String> risk(boolean keys, Encryption encryption) {
    return new GossipSecurity(List.of(), encryption, true).risk(keys);
  }
}
