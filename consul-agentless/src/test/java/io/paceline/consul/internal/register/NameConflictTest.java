package io.paceline.consul.internal.register;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.consul.internal.message.ConsulResponse;
import io.paceline.consul.model.ConsulModel;
import io.paceline.consul.model.ModelServer;
import io.paceline.consul.model.VirtualDriver;
import io.paceline.consul.model.VirtualDriver.Link;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs processes that have one name against the Consul model in virtual time. */
final class NameConflictTest {
  private static final String NODE = "paceline-app";
  private static final String BLUE = "10.0.0.1:1";
  private static final String GREEN = "10.0.0.2:2";

  private final ConsulModel consul = new ConsulModel(ConsulModel.newClock(), 3, 1);
  private final Twin blue = new Twin(1);

  /** Everything that a client of Consul would have found, in order. */
  private final List<String> seen = new ArrayList<>();

  /** A process at 10.0.0.N, whose instance has port N. */
  private final class Twin {
    final VirtualDriver driver;
    final RegistrationEngine engine;
    final ServiceInstance web;

    Twin(int number) {
      driver = new VirtualDriver(consul, number);
      NodeConfig node = NodeConfig.of("app", "10.0.0." + number);
      engine = new RegistrationEngine(driver.servers(), node, () -> {});
      engine.start();
      web = InstanceBuilder.of("web").id("web").node(NODE).port(number).build();
    }

    Twin register() {
      engine.setDesired(DesiredState.of(engine.desired().node(), List.of(web)));
      return this;
    }

    /** Registers as an agent does, which needs its node even without services. */
    Twin registerHost(ServiceInstance... services) {
      driver.servers().monitor().watch(() -> {}); // the probes that a real agent's reaper starts
      NodeConfig host = engine.desired().node().toBuilder().isHost(true).build();
      engine.setDesired(DesiredState.of(host, List.of(services)).withNodeNeeded());
      return this;
    }

    void deregister() {
      engine.setDesired(DesiredState.of(engine.desired().node(), List.of()));
    }

    long writes() {
      return driver.requests.stream().filter(request -> request.startsWith("PUT")).count();
    }
  }

  private void startBlue() {
    blue.register();
    consul.time().runFor(Duration.ofMinutes(1));
    run(Duration.ofSeconds(1));
  }

  /** Lets time pass, and samples the catalog more often than a request can change it. */
  private void run(Duration time) {
    for (long millis = 0; millis < time.toMillis(); millis += 2) {
      int before = consul.raftEntries();
      consul.time().runFor(Duration.ofMillis(2));
      if (seen.isEmpty() || consul.raftEntries() != before) {
        record(passing());
      }
    }
  }

  private void record(String instance) {
    if (seen.isEmpty() || !seen.get(seen.size() - 1).equals(instance)) {
      seen.add(instance);
    }
  }

  private String passing() {
    for (JsonElement element : consul.get("health/service/web?passing").getAsJsonArray()) {
      JsonObject service = element.getAsJsonObject().getAsJsonObject("Service");
      return consul.address(NODE) + ":" + service.get("Port");
    }
    return "none";
  }

  @ParameterizedTest
  @ValueSource(ints = {-3_600, 0, 3_600})
  @Promise("A10")
  void last_process_to_register_keeps_the_node_whatever_its_clock_says(int skewSeconds) {
    startBlue();
    Twin green = new Twin(2).register();
    green.driver.clockSkew = Duration.ofSeconds(skewSeconds);
    run(Duration.ofSeconds(5));
    assertThat(blue.engine.hasConflict()).isTrue();
    long writes = blue.writes();

    run(Duration.ofMinutes(5));

    assertThat(seen).containsExactly(BLUE, GREEN);
    assertThat(blue.writes()).as("not even a renewal").isEqualTo(writes);
    assertThat(blue.engine.problem()).get().asString().contains("same name, at 10.0.0.2");
    assertThat(green.engine.problem()).isEmpty();
  }

  @Test
  void of_processes_that_start_together_exactly_one_keeps_the_node() {
    List<Twin> twins = new ArrayList<>(List.of(blue, new Twin(2), new Twin(3), new Twin(4)));
    consul.time().runFor(Duration.ofSeconds(2)); // past the jitter, so all claim at once
    twins.forEach(Twin::register);
    run(Duration.ofSeconds(20));
    twins.forEach(twin -> twin.driver.requests.clear());

    run(Duration.ofMinutes(2));

    assertThat(twins)
        .flatMap(twin -> twin.driver.requests)
        .noneMatch(request -> request.startsWith("PUT /v1/catalog"));
    assertThat(consul.sessions()).as("the losers' have expired").isOne();
    twins.removeIf(twin -> twin.engine.hasConflict());
    assertThat(twins).hasSize(1);
    assertThat(passing()).endsWith(":" + twins.get(0).web.port());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5, 60})
  @Promise("A10")
  void blue_green_deployment_has_no_gap_however_long_green_takes_to_register(int seconds) {
    startBlue();
    Twin green = new Twin(2);
    run(Duration.ofSeconds(seconds));
    green.register();
    run(Duration.ofSeconds(3));

    blue.deregister();
    run(Duration.ofSeconds(2));
    assertThat(blue.engine.isAbsent("web")).as("so that its shutdown does not wait").isTrue();
    blue.engine.leave();
    run(Duration.ofMinutes(2));

    assertThat(seen).containsExactly(BLUE, GREEN);
  }

  @Test
  @Promise("A10")
  void loser_that_leaves_before_it_has_noticed_does_not_remove_the_node() {
    startBlue();
    blue.driver.setPaused(true);
    new Twin(2).register();
    run(Duration.ofSeconds(2));

    blue.engine.leave();
    blue.driver.setPaused(false);
    run(Duration.ofMinutes(1));

    assertThat(seen).containsExactly(BLUE, GREEN);
  }

  @Test
  @Promise("A10")
  void process_without_services_leaves_a_later_owners_instances_alone() {
    run(Duration.ofMinutes(1));
    new Twin(2).register();
    run(Duration.ofMinutes(3));

    assertThat(seen).containsExactly("none", GREEN);
    assertThat(blue.engine.hasConflict()).isTrue();
  }

  @Test
  void processes_without_services_do_not_take_turns() {
    startBlue();
    blue.driver.close();
    new Twin(2);
    new Twin(3);
    run(Duration.ofMinutes(1));
    int settled = consul.raftEntries();

    run(Duration.ofMinutes(2));

    assertThat(consul.raftEntries()).isEqualTo(settled);
    assertThat(consul.services(NODE)).isEmpty();
  }

  @Test
  void loser_takes_over_as_soon_as_the_winner_leaves() {
    startBlue();
    Twin green = new Twin(2).register();
    run(Duration.ofSeconds(30));

    green.engine.leave();
    run(Duration.ofMillis(100));

    assertThat(passing()).isEqualTo(BLUE);
    assertThat(blue.engine.hasConflict()).isFalse();
    assertThat(blue.engine.problem()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Promise("A10")
  void loser_takes_over_when_the_winners_session_ends_and_gives_way_if_it_returns(
      boolean sessionChecks) {
    if (sessionChecks) {
      consul.enableSessionChecks();
    }
    startBlue();
    Twin green = new Twin(2).register();
    run(Duration.ofSeconds(30));

    green.driver.setPaused(true);
    run(Duration.ofSeconds(56));
    assertThat(passing()).isEqualTo(BLUE);

    green.driver.setPaused(false);
    run(Duration.ofSeconds(10));
    assertThat(passing()).isEqualTo(GREEN);
    assertThat(blue.engine.hasConflict()).isTrue();
  }

  @Test
  void previous_run_that_a_backup_restores_is_not_a_conflict() {
    startBlue();
    // This claim leaves a higher incarnation than green will have.
    NodeConfig changed = blue.engine.desired().node().toBuilder().meta(Map.of("rack", "1")).build();
    blue.engine.setDesired(DesiredState.of(changed, List.of(blue.web)));
    run(Duration.ofSeconds(1));
    ConsulModel.Backup backup = consul.backup();
    blue.engine.leave();
    run(Duration.ofSeconds(1));
    new Twin(2).register();
    run(Duration.ofSeconds(30));

    consul.restore(backup);
    run(Duration.ofSeconds(10));

    assertThat(passing()).isEqualTo(GREEN);
  }

  @Test
  void restart_without_services_moves_the_node_once_the_old_services_are_gone() {
    startBlue();
    blue.driver.close();
    new Twin(2);
    run(Duration.ofSeconds(12));

    assertThat(seen).containsExactly(BLUE, "none");
    assertThat(consul.address(NODE)).isEqualTo("10.0.0.2");
  }

  /** Starts blue as a host on which an application holds a session. */
  private void startHost() {
    blue.registerHost(blue.web);
    consul.time().runFor(Duration.ofMinutes(1));
    consul.put(
        "session/create", "{Node:'%s',Name:lock,NodeChecks:['app:liveness']}".formatted(NODE));
    run(Duration.ofSeconds(1));
  }

  private void assertHostIsUnharmed() {
    assertThat(seen).containsExactly(BLUE);
    assertThat(consul.sessions()).as("the host's own, and the application's").isEqualTo(2);
    assertThat(blue.engine.isComplete()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Promise("A10")
  void running_host_keeps_its_node_and_its_clone_says_why(boolean sessionChecks) {
    if (sessionChecks) {
      consul.enableSessionChecks();
    }
    startHost();
    Twin clone = new Twin(2);
    clone.registerHost(clone.web);
    run(Duration.ofSeconds(10));
    int settled = consul.raftEntries();

    run(Duration.ofMinutes(2));

    assertHostIsUnharmed();
    assertThat(consul.raftEntries()).isEqualTo(settled);
    assertThat(clone.engine.problem()).get().asString().contains("same name, at 10.0.0.1");
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 1_100, 1_500, 4_000, 20_000})
  @Promise("A10")
  void clone_that_leaves_at_any_time_does_not_remove_the_node(int millis) {
    startHost();
    blue.driver.latency = Duration.ofMillis(300);
    Twin clone = new Twin(2).registerHost();
    run(Duration.ofMillis(millis));

    clone.engine.leave();
    run(Duration.ofSeconds(30));

    assertHostIsUnharmed();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1_000, 4_500})
  void running_host_keeps_its_node_against_many_clones(int millisApart) {
    startHost();
    List<Twin> clones = new ArrayList<>();
    for (int number = 2; number < 8; number++) {
      clones.add(new Twin(number).registerHost());
      run(Duration.ofMillis(millisApart));
    }
    run(Duration.ofSeconds(30));

    assertHostIsUnharmed();
    assertThat(clones).allMatch(clone -> clone.engine.hasConflict());
  }

  @Test
  void clone_that_may_not_read_sessions_does_not_take_the_node() {
    startHost();
    Twin clone = new Twin(2).registerHost();
    ConsulResponse.Headers filtered =
        ConsulResponse.Headers.parse(Map.of("X-Consul-Results-Filtered-By-ACLs", "true")::get);
    clone.driver.refusal =
        request ->
            Optional.of(new ConsulResponse(200, "[]", filtered))
                .filter(hidden -> request.target().startsWith("/v1/session/node/"));

    run(Duration.ofSeconds(30));

    assertHostIsUnharmed();
  }

  @Test
  void clone_that_starts_during_an_outage_gives_the_host_time_to_reconnect() {
    startHost();
    blue.driver.setLink(Link.REFUSED);
    new Twin(2).registerHost();
    consul.servers().forEach(ModelServer::kill);
    run(Duration.ofSeconds(40));
    consul.servers().forEach(ModelServer::start);
    run(ConsulModel.ELECTION_TIME.plusSeconds(8));

    blue.driver.setLink(Link.UP);
    run(Duration.ofMinutes(1));

    assertHostIsUnharmed();
  }

  @Test
  @Promise("A10")
  void killed_host_that_returns_at_another_address_does_not_wait_for_its_session_to_end() {
    startHost();
    blue.driver.close();
    Twin moved = new Twin(2);
    moved.registerHost(moved.web);

    run(Duration.ofSeconds(7));

    assertThat(seen).containsExactly(BLUE, GREEN);
    assertThat(moved.engine.isComplete()).isTrue();
  }

  @Test
  void host_that_restarts_at_its_address_takes_its_node_at_once() {
    startHost();
    blue.driver.close();
    Twin again = new Twin(1);
    again.registerHost(again.web);

    run(Duration.ofSeconds(2));

    assertThat(again.engine.isComplete()).isTrue();
  }

  @Test
  void clone_takes_over_once_the_host_is_dead() {
    startHost();
    Twin clone = new Twin(2);
    clone.registerHost(clone.web);
    run(Duration.ofSeconds(10));

    blue.driver.close();
    run(Duration.ofSeconds(56));

    assertThat(passing()).isEqualTo(GREEN);
  }
}
