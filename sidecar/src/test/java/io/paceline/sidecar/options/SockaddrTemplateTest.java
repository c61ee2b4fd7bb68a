package io.paceline.sidecar.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.NetUtil;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SockaddrTemplateTest {
  private final SockaddrTemplate host =
      new SockaddrTemplate(
          List.of(
              address("lo", "127.0.0.1", 8),
              address("docker0", "172.17.0.1", 16),
              address("eth0", "fe80::1", 64),
              address("eth0", "fd00::5", 64),
              address("eth0", "10.0.0.5", 24),
              address("eth1", "8.8.8.8", 24)));

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      textBlock =
          """
      {{ GetPrivateIP }}                                                         => 10.0.0.5
      {{GetPublicIP}}:8301                                                       => 8.8.8.8:8301
      ::1 {{ GetInterfaceIP `docker0|br0` }}                                     => ::1 172.17.0.1
      {{ GetInterfaceIPs "eth0" }}                                               => 10.0.0.5 fd00::5
      {{ GetAllInterfaces | include "network" "172.17.0.9/16" | attr "address" }} => 172.17.0.1
      {{ GetPrivateInterfaces | exclude "type" "IPv6" | join "address" " " }}    => 10.0.0.5 172.17.0.1
      {{ GetDefaultInterfaces | include "flags" "forwardable|up" | sort "-type" | attr "address" }} => fd00::5
      """)
  void a_pipeline_selects_addresses(String template, String addresses) {
    assertThat(host.expand(template)).isEqualTo(addresses);
  }

  @Test
  void an_unknown_function_is_an_error() {
    assertThatThrownBy(() -> host.expand("{{ GetAllInterfaces | math \"address\" \"+1\" }}"))
        .hasMessageContaining("\"math\" is not supported");
  }

  private static SockaddrTemplate.Address address(String name, String ip, int prefix) {
    return new SockaddrTemplate.Address(
        name, NetUtil.createInetAddressFromIpAddressString(ip), prefix, true, name.equals("eth0"));
  }
}
