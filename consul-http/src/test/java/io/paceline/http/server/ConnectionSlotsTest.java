package io.paceline.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class ConnectionSlotsTest {
  private final ConnectionSlots slots = new ConnectionSlots(1_000);

  /** Returns how many slots one address can acquire. */
  private int takeAll(String address) throws UnknownHostException {
    InetAddress source = InetAddress.getByName(address);
    int taken = 0;
    while (slots.take(source)) {
      taken++;
    }
    return taken;
  }

  @Test
  void address_gets_as_many_slots_as_it_leaves_free() throws UnknownHostException {
    assertThat(takeAll("10.0.0.1")).isEqualTo(500);
    assertThat(takeAll("10.0.0.2")).isEqualTo(250);
    assertThat(takeAll("10.0.0.3")).isEqualTo(125);
    assertThat(slots.take(InetAddress.getByName("10.0.0.4"))).isTrue();
  }

  @Test
  void network_of_an_ipv6_host_counts_as_one_address() throws UnknownHostException {
    assertThat(takeAll("2001:db8::1")).isEqualTo(500);
    assertThat(takeAll("2001:db8::2:1")).isZero();
    assertThat(takeAll("2001:db8:0:1::1")).isEqualTo(250);
  }

  @Test
  void released_slot_is_free() throws UnknownHostException {
    takeAll("10.0.0.1");
    slots.release(InetAddress.getByName("10.0.0.1"));
    assertThat(takeAll("10.0.0.1")).isOne();
  }
}
