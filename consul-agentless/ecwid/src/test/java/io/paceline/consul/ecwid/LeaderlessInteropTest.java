package io.paceline.consul.ecwid;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.health.HealthServicesRequest;
import io.paceline.testing.ConsulOverHttp;
import io.paceline.testing.ConsulProcess;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

@ConsulOverHttp
final class LeaderlessInteropTest {
  @Test
  void discovery_works_without_a_leader_and_follows_own_changes_without_any_server()
      throws IOException {
    List<ConsulProcess> cluster = ConsulProcess.startCluster(2);
    try (ConsulProcess lost = cluster.get(0);
        ConsulProcess survivor = cluster.get(1);
        AgentlessConsul agentless = AgentlessConsul.client(lost.http(), survivor.http())) {
      NewService web = new NewService();
      web.setName("web");
      agentless.agentServiceRegister(web);
      await().until(() -> survivor.get("/v1/catalog/services?stale").contains("web"));

      lost.kill();
      await().until(() -> survivor.get("/v1/status/leader").strip().equals("\"\""));

      HealthServicesRequest request = HealthServicesRequest.newBuilder().build();
      var response = agentless.getHealthServices("web", request);
      assertThat(response.getValue()).hasSize(1);
      assertThat(response.isConsulKnownLeader()).isFalse();
      String[] address = survivor.http().split(":");
      ConsulClient plain = new ConsulClient(address[0], Integer.parseInt(address[1]));
      assertThatThrownBy(() -> plain.getHealthServices("web", request))
          .hasMessageContaining("No cluster leader");

      survivor.kill();
      web.setPort(8081);
      agentless.agentServiceRegister(web);
      assertThat(agentless.getHealthServices("web", request).getValue())
          .extracting(moved -> moved.getService().getPort())
          .containsExactly(8081);
      agentless.agentServiceDeregister("web");
      await().until(() -> agentless.getHealthServices("web", request).getValue().isEmpty());
    }
  }
}
