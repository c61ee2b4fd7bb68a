package io.paceline.common.internal.ratelimit;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.common.internal.memory.HeapUsage;
import io.paceline.testing.Promise;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ConnectionSlotsTest {
  private final List<String> evicted = new ArrayList<>();
  private ConnectionSlots slots =
      ConnectionSlots.withTenantQuotas(new HeapBudget().open(HeapShare.DNS_CONNECTIONS, 1_000), 1);

  private final class FakeConnection implements ConnectionSlots.Connection {
    private final String name;
    private final OptionalLong idleSinceNanos;

    FakeConnection(String name, OptionalLong idleSinceNanos) {
      this.name = name;
      this.idleSinceNanos = idleSinceNanos;
    }

    @Override
    public OptionalLong idleSinceNanos() {
      return idleSinceNanos;
    }

    @Override
    public void evict() {
      evicted.add(name);
    }
  }

  private FakeConnection idle(String address, long sinceNanos) throws UnknownHostException {
    var connection = new FakeConnection(address + "@" + sinceNanos, OptionalLong.of(sinceNanos));
    assertThat(slots.take(InetAddress.getByName(address), connection)).isTrue();
    return connection;
  }

  /**
   * Opens busy connections from one address until it is refused a slot, and returns how many were
   * accepted.
   */
  private int takeAll(String address) throws UnknownHostException {
    InetAddress source = InetAddress.getByName(address);
    int taken = 0;
    while (slots.take(source, new FakeConnection("busy", OptionalLong.empty()))) {
      taken++;
    }
    return taken;
  }

  @Test
  @Promise({"L7", "L8"})
  void an_address_gets_at_most_half_of_the_remaining_slots() throws UnknownHostException {
    assertThat(takeAll("10.0.0.1")).isEqualTo(500);
    assertThat(takeAll("10.0.0.2")).isEqualTo(250);
    assertThat(takeAll("10.0.0.3")).isEqualTo(125);
    assertThat(evicted).isEmpty();
  }

  @Test
  @Promise("L7")
  void network_of_an_ipv6_host_counts_as_one_address() throws UnknownHostException {
    assertThat(takeAll("2001:db8::1")).isEqualTo(500);
    assertThat(takeAll("2001:db8::2:1")).isZero();
    assertThat(takeAll("2001:db8:0:1::1")).isEqualTo(250);
  }

  @Test
  void address_at_its_limit_replaces_its_own_connections_longest_idle_first()
      throws UnknownHostException {
    slots =
        ConnectionSlots.withLimitPerAddress(
            new HeapBudget().open(HeapShare.DNS_CONNECTIONS, 8), 1, 2);
    idle("10.0.0.2", 1);
    idle("10.0.0.1", 3);
    idle("10.0.0.1", 2);

    assertThat(takeAll("10.0.0.1")).isEqualTo(2);
    assertThat(evicted).containsExactly("10.0.0.1@2", "10.0.0.1@3");
  }

  @Test
  @Promise({"L7", "L8"})
  void full_server_replaces_an_idle_connection_of_any_address_and_frees_its_slot_once()
      throws UnknownHostException {
    slots =
        ConnectionSlots.withLimitPerAddress(
            new HeapBudget().open(HeapShare.DNS_CONNECTIONS, 2), 1, 2);
    FakeConnection oldest = idle("10.0.0.1", 1);
    takeAll("10.0.0.2");
    assertThat(evicted).containsExactly("10.0.0.1@1");

    slots.release(oldest);
    assertThat(takeAll("10.0.0.3")).isZero();
  }

  @Test
  void only_busy_slots_count_as_utilized() throws UnknownHostException {
    HeapBudget heap = new HeapBudget();
    slots = ConnectionSlots.withTenantQuotas(heap.open(HeapShare.HTTP_CONNECTIONS, 300), 10);
    idle("10.0.0.1", 1);
    assertThat(heap.usage()).contains(new HeapUsage(HeapShare.HTTP_CONNECTIONS, 10, 0));

    assertThat(takeAll("10.0.0.1")).isEqualTo(15);
    assertThat(heap.usage()).contains(new HeapUsage(HeapShare.HTTP_CONNECTIONS, 150, 100));
  }

  @Test
  void released_slot_is_free() throws UnknownHostException {
    slots.release(idle("10.0.0.1", 1));
    assertThat(takeAll("10.0.0.1")).isEqualTo(500);
    assertThat(evicted).isEmpty();
  }
}
