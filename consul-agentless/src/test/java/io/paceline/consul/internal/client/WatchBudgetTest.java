package io.paceline.consul.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WatchBudgetTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, 10.0.0.1:8300, true",
    "10.0.0.9, 10.0.0.1:8300, false",
    "[2001:db8:0::1], [2001:db8::1]:8300, true",
    "127.0.0.1, 172.17.0.2:8300, true",
    "127.0.0.2, 127.0.0.1:8300, false",
    "10.0.0.1, nonsense, false"
  })
  void tells_a_server_from_a_proxy(String address, String peer, boolean direct) {
    JsonArray peers = new JsonArray();
    peers.add(peer);

    assertThat(WatchBudget.isDirect(ConsulAddress.parse(address), peers)).isEqualTo(direct);
  }
}
