package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.paceline.sidecar.cli.CallerPath.Result;
import io.paceline.testing.Ports;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallerPathTest {
  private static final String HERE = "127.0.0.1";
  private static final String ELSEWHERE = "192.0.2.200";

  private final CallerPath path = new CallerPath(HERE, HERE);
  private final int closed = Ports.free();

  @Test
  void skips_port_0_and_udp() {
    assertThat(path.test(List.of(instance(0, "tcp", HERE), instance(closed, "udp", HERE))))
        .containsExactly(Result.SKIPPED, Result.SKIPPED);
  }

  @Test
  void reports_the_loopback_address_of_another_host_without_connecting() {
    assertThat(
            path.test(List.of(instance(closed, "tcp", ELSEWHERE), instance(closed, "tcp", HERE))))
        .containsExactly(Result.LOOPBACK, Result.REFUSED);
  }

  @Test
  void the_loopback_address_of_a_remote_agent_is_not_this_hosts() {
    assertThat(new CallerPath(ELSEWHERE, HERE).test(List.of(instance(closed, "tcp", HERE))))
        .containsExactly(Result.LOOPBACK);
  }

  @Test
  void tests_a_limited_number_of_addresses() {
    List<JsonObject> many =
        IntStream.rangeClosed(1, 100).mapToObj(port -> instance(port, "tcp", ELSEWHERE)).toList();
    assertThat(path.test(many)).filteredOn(Result::isFailure).hasSize(CallerPath.MAX_ADDRESSES);
  }

  private static JsonObject instance(int port, String transport, String nodeAddress) {
    return AgentJson.object(
        "{Address: '%s', Port: %s, Transport: %s, NodeAddress: '%s', Local: false}"
            .formatted(HERE, port, transport, nodeAddress));
  }
}
