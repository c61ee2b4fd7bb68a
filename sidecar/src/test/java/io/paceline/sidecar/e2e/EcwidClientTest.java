package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.Response;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.catalog.CatalogServicesRequest;
import com.ecwid.consul.v1.health.HealthServicesRequest;
import com.ecwid.consul.v1.health.model.HealthService;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.cli.Agents;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests the agent with the Ecwid Consul client, which Spring Cloud Consul 4 and many other projects
 * use. It makes the same calls as Spring Cloud: register with a TTL check, heartbeat, watch the
 * catalog, look up and deregister.
 */
class EcwidClientTest {
  @Test
  void serves_the_requests_of_spring_cloud_consul() throws Exception {
    try (Agent agent = Agents.start("a", "")) {
      ConsulClient client = new ConsulClient("127.0.0.1", agent.httpAddress().getPort());
      Response<?> before = client.getCatalogServices(CatalogServicesRequest.newBuilder().build());
      CompletableFuture<Response<?>> watch =
          CompletableFuture.supplyAsync(
              () ->
                  client.getCatalogServices(
                      CatalogServicesRequest.newBuilder()
                          .setQueryParams(new QueryParams(30, before.getConsulIndex()))
                          .build()),
              SharedThreads.EXECUTOR);

      client.agentServiceRegister(orders());
      assertThat(watch.get(20, TimeUnit.SECONDS).getValue().toString()).contains("orders");
      assertThat(passing(client)).isEmpty();
      client.agentCheckPass("service:orders-8080");
      await().until(() -> !passing(client).isEmpty());
      assertThat(passing(client))
          .singleElement()
          .satisfies(
              found -> {
                assertThat(found.getService().getPort()).isEqualTo(8080);
                assertThat(found.getService().getMeta()).containsEntry("secure", "false");
                assertThat(found.getNode().getAddress()).isEqualTo("127.0.0.1");
              });
      client.agentServiceSetMaintenance("orders-8080", true);
      await().until(() -> passing(client).isEmpty());
      client.agentServiceDeregister("orders-8080");
      assertThat(client.getAgentServices().getValue()).isEmpty();
    }
  }

  /** Builds the registration as {@code ConsulAutoRegistration} does. */
  private static NewService orders() {
    NewService service = new NewService();
    service.setId("orders-8080");
    service.setName("orders");
    service.setPort(8080);
    service.setTags(List.of());
    service.setMeta(Map.of("secure", "false"));
    NewService.Check heartbeat = new NewService.Check();
    heartbeat.setTtl("30s");
    service.setCheck(heartbeat);
    return service;
  }

  private static List<HealthService> passing(ConsulClient client) {
    return client
        .getHealthServices(
            "orders",
            HealthServicesRequest.newBuilder()
                .setPassing(true)
                .setQueryParams(QueryParams.DEFAULT)
                .build())
        .getValue();
  }
}
