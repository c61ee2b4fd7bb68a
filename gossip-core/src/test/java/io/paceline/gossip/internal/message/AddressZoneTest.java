package io.paceline.gossip.internal.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class AddressZoneTest {
  @Test
  void only_a_link_local_address_keeps_its_zone() throws UnknownHostException {
    assertThat(new PeerAddress(InetAddress.getByName("fd13::1%7"), 1).host()).doesNotContain("%");
    assertThat(new PeerAddress(InetAddress.getByName("fe80::1%7"), 1).host()).endsWith("%7");
  }
}
