package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class MdnsConfigTest {
  private static MdnsConfig browsing(String... types) {
    return MdnsConfig.builder()
        .links(List.of(InetAddress.getLoopbackAddress()))
        .browse(List.of(types))
        .build();
  }

  @Test
  void types_that_devices_use_can_be_browsed() {
    assertThat(browsing("_androidtvremote2._tcp", "_ibisip_http._tcp").browse())
        .containsOnly("_androidtvremote2._tcp", "_ibisip_http._tcp");
  }

  @Test
  void rejects_an_invalid_type() {
    assertThatIllegalArgumentException().isThrownBy(() -> browsing("ipp"));
  }
}
