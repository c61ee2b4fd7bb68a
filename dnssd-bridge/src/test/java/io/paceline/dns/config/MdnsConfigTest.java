package io.paceline.dns.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class MdnsConfigTest {
  private final MdnsConfig.Builder builder = MdnsConfig.builder(InetAddress.getLoopbackAddress());

  @Test
  void types_that_devices_use_can_be_browsed() {
    builder.browse(List.of("_androidtvremote2._tcp", "_ibisip_http._tcp"));
    assertThat(builder.build().browsedServices()).containsOnly("androidtvremote2", "ibisip_http");
  }

  @Test
  void build_rejects_invalid_values() {
    MdnsConfig valid = builder.build();

    assertThatIllegalArgumentException()
        .isThrownBy(valid.toBuilder().browse(List.of("ipp"))::build);
  }
}
