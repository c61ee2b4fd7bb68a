package io.paceline.http.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.http.internal.ConsulFixture;
import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpStream;
import io.paceline.http.internal.routing.Router;
import io.paceline.http.internal.routing.StreamedChunks;
import io.paceline.testing.fakes.FakeSource;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Tests the change stream. Only tasks submitted from the test thread are run, so a timer cannot
 * produce any of the events.
 */
class ChangesApiTest {
  private final FakeSource catalog = ConsulFixture.catalog();

  @AutoClose
  private final TestAgent agent = new TestAgent("srv1", node -> catalog.serviceCatalog());

  @Test
  void writes_a_change_when_the_catalog_notifies() {
    HttpStream stream = follow();
    assertThat(StreamedChunks.of(stream)).singleElement().asString().startsWith("event: ready");

    register(1);
    assertThat(StreamedChunks.of(stream)).singleElement().asString().contains("\"db-1\"");
  }

  @Test
  void continues_a_state_that_exceeds_the_buffer_when_the_client_has_read() {
    IntStream.range(0, 2_000).forEach(this::register);

    assertThat(StreamedChunks.of(follow()))
        .hasSize(2_001)
        .last()
        .asString()
        .startsWith("event: ready");
  }

  private void register(int number) {
    catalog.instance(InstanceBuilder.of("db").port(0).id("db-" + number).node("n1").build());
  }

  private HttpStream follow() {
    Thread test = Thread.currentThread();
    Router.Builder routes = Router.builder();
    Executor inline =
        task -> {
          if (Thread.currentThread().equals(test)) {
            task.run();
          }
        };
    new ChangesApi(agent.node, agent.local.services(), inline).addTo(routes);
    HttpCall call = TestAgent.call("GET", "/v1/paceline/changes?topic=services&service=db", "");
    return routes.build().handle(call).toCompletableFuture().join().stream().orElseThrow();
  }
}
