package io.paceline.gossip.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Promise;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class GossipSecurityTest {
  @Test
  @Promise("G5")
  void the_plaintext_warning_names_each_risk() {
    assertThat(risk(false, true, true).orElseThrow()).contains("NOT ENCRYPTED", "join");
    assertThat(risk(true, false, true).orElseThrow())
        .contains("ACCEPTS UNENCRYPTED", "verifyIncoming");
    assertThat(risk(true, true, false).orElseThrow()).contains("SENT UNENCRYPTED");
    assertThat(risk(true, false, false).orElseThrow()).contains("verifyOutgoing", "verifyIncoming");
    assertThat(risk(true, true, true)).isEmpty();
  }

  private static Optional<String> risk(boolean keys, boolean incoming, boolean outgoing) {
    return new GossipSecurity(List.of(), incoming, outgoing, true).risk(keys);
  }
}
