package io.paceline.consul.internal.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.consul.model.ConsulModel;
import io.paceline.consul.model.VirtualDriver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RegistrationFuturesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final NodeConfig CONFIG =
      NodeConfig.builder("web-1", "10.0.0.1").expectedProcesses(1).build();

  private final ConsulModel consul = new ConsulModel(ConsulModel.newClock(), 3, 1);
  private final VirtualDriver driver = new VirtualDriver(consul, 0);
  private final RegistrationEngine engine =
      new RegistrationEngine(driver.servers(), CONFIG, this::onRound);
  private final RegistrationFutures futures = new RegistrationFutures(driver.servers(), engine);

  private void onRound() {
    futures.onRound();
  }

  private CompletableFuture<Void> write(int port) {
    ServiceInstance instance =
        InstanceBuilder.of("web").id("a").node(CONFIG.node()).port(port).build();
    futures.onChanged(List.of("a"));
    engine.setDesired(DesiredState.of(CONFIG, List.of(instance)));
    CompletableFuture<Void> written = futures.written();
    consul.time().runFor(Duration.ofSeconds(20));
    return written;
  }

  private void denyRegistrations() {
    driver.refusal =
        request ->
            Optional.of(VirtualDriver.error(403, "Permission denied"))
                .filter(denied -> request.body().contains("\"web\""));
  }

  @Test
  void denied_change_fails_if_consul_lists_an_older_version() {
    engine.start();
    assertThat(write(80)).succeedsWithin(TIMEOUT);
    denyRegistrations();

    assertThat(write(81))
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withMessageContaining("Permission denied");
  }

  @Test
  void denied_change_is_settled_if_consul_has_never_listed_the_instance() {
    engine.start();
    denyRegistrations();

    assertThat(write(80)).succeedsWithin(TIMEOUT);
    assertThat(write(81)).succeedsWithin(TIMEOUT);
    assertThat(consul.services(CONFIG.node())).isEmpty();
  }
}
