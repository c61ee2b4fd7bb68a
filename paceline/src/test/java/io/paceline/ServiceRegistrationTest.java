package io.paceline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceRegistrationTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @AutoClose("abort")
  private final Paceline paceline = member().start();

  ServiceRegistrationTest() throws IOException {}

  @Test
  void an_in_memory_catalog_assigns_the_same_ids() {
    try (InMemoryCatalog catalog = InMemoryCatalog.create()) {
      for (String service : List.of("web-2", "web", "WEB")) {
        for (int port : List.of(81, 82, 82, 81)) {
          assertThat(catalog.register(service, port).id())
              .isEqualTo(paceline.register(service, port).id());
        }
      }
    }
  }

  @Test
  void to_string_names_the_id_and_the_port() {
    assertThat(paceline.register("web", 80)).hasToString("ServiceRegistration[web at port 80]");
  }

  @Test
  void each_port_of_a_service_is_an_instance() {
    assertThat(paceline.register("web", 9010).id()).isEqualTo("web");
    assertThat(paceline.register("web", 9011).id()).isEqualTo("web-2");
    assertThat(paceline.register("web", 9011).id()).isEqualTo("web-2");
    assertThat(ports(paceline)).containsExactly(9010, 9011);
  }

  @Test
  void a_further_port_does_not_take_the_id_of_another_service() {
    paceline.registry().registerAsync(ServiceInstance.builder("web-2").port(1).build()).join();
    paceline.register("web", 9010);
    assertThat(paceline.register("web", 9011).id()).isEqualTo("web-3");
  }

  @Test
  void registrations_end_with_the_process_despite_a_data_directory(@TempDir Path directory)
      throws IOException {
    for (int port : List.of(9010, 9020)) {
      try (Paceline run = member().dataDir(directory).start()) {
        assertThat(run.registry().registrations()).isEmpty();
        run.register("web", port);
        run.register("web", port + 1);
        assertThat(ports(run)).containsExactly(port, port + 1);
      }
    }
  }

  @Test
  void a_drained_instance_stays_registered_until_it_is_closed() {
    paceline.register("web", 9010);
    ServiceRegistration second = paceline.register("web", 9011);

    second.drain();
    assertThat(paceline.service("web").selection().entries())
        .map(ServiceEntry::port)
        .containsExactly(9010);
    assertThat(ports(paceline)).containsExactly(9010, 9011);

    second.close();
    assertThat(ports(paceline)).containsExactly(9010);
  }

  @Test
  void maintenance_takes_even_the_last_instance_out_of_service_until_it_ends() {
    ServiceRegistration web = paceline.register("web", 9010);

    assertThat(web.beginMaintenance("new disk").isComplete()).isTrue();
    assertThat(paceline.service("web").choose()).isEmpty();
    assertThat(paceline.catalog().lookup("web").isAbsent()).isTrue();
    assertThat(paceline.catalog().lookupRegistered("web").entries())
        .flatExtracting(entry -> entry.instance().checks())
        .singleElement()
        .matches(check -> check.isMaintenance() && check.notes().equals("new disk"));

    web.endMaintenance();
    assertThat(paceline.catalog().lookup("web").entries()).hasSize(1);
  }

  @Test
  void a_replaced_registration_cannot_put_its_successor_into_maintenance() {
    ServiceRegistration replaced = paceline.register("web", 9010);
    paceline.register("web", 9010);

    assertThat(replaced.beginMaintenance("")).isEqualTo(Acknowledgements.NONE);
    assertThat(paceline.catalog().lookup("web").entries()).hasSize(1);
  }

  @Test
  void a_peer_has_stopped_choosing_the_instance_when_close_returns() throws Exception {
    ServiceRegistration first = paceline.register("web", 9010);
    paceline.register("web", 9011);
    Paceline peer =
        member().join("127.0.0.1:" + paceline.gossip().orElseThrow().address().getPort()).start();
    try {
      assertThat(peer.catalog().ready()).succeedsWithin(TIMEOUT);
      assertThat(ports(peer)).containsExactly(9010, 9011);
      await()
          .atMost(TIMEOUT)
          .until(() -> paceline.catalog().snapshot().node(peer.node()).isPresent());

      first.close();

      assertThat(peer.service("web").selection().entries())
          .map(ServiceEntry::port)
          .containsExactly(9011);
    } finally {
      peer.abort();
    }
  }

  @Test
  void a_replaced_registration_does_not_touch_its_successor() {
    ServiceRegistration replaced = paceline.register("web", 9010);
    paceline.register(ServiceInstance.builder("web").port(9011).build());

    replaced.close();

    assertThat(paceline.registry().registrations())
        .singleElement()
        .matches(instance -> instance.port() == 9011 && instance.drainingUntil().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void an_ended_registration_does_not_touch_a_successor_without_a_handle(boolean deregistered) {
    HealthCheck ttl = HealthCheck.ttl(Duration.ofHours(1)).build();
    ServiceInstance web = ServiceInstance.builder("web").port(9010).build();
    ServiceRegistration ended = paceline.register(web, ttl);
    if (deregistered) {
      paceline.registry().deregister("web").join();
    }
    paceline.registry().registerAsync(web, ttl).join();
    List<ServiceInstance> successor = paceline.registry().registrations();

    assertThatIllegalStateException().isThrownBy(() -> ended.report(CheckResult.PASSING));
    ended.beginMaintenance("");
    ended.close();

    assertThat(paceline.registry().registrations()).isEqualTo(successor);
  }

  @Test
  void a_registration_that_was_critical_for_too_long_says_that_it_has_ended() {
    ServiceRegistration web =
        paceline.register(
            ServiceInstance.builder("web").port(9010).build(),
            HealthCheck.ttl(Duration.ofHours(1)).deregisterAfter(Duration.ofMillis(1)).build());
    web.report(CheckResult.critical("down"));
    await().until(() -> paceline.registry().registrations().isEmpty());

    assertThatIllegalStateException()
        .isThrownBy(() -> web.report(CheckResult.PASSING))
        .withMessageContaining("web has ended");
    assertThatIllegalStateException().isThrownBy(web::endMaintenance);
  }

  @Test
  void a_registration_outlasts_an_update_of_its_instance() {
    ServiceRegistration web = paceline.register("web", 9010);
    paceline.registry().update("web", old -> old.toBuilder().port(9011).build()).join();

    web.close();

    assertThat(ports(paceline)).isEmpty();
  }

  @Test
  void a_registration_does_not_touch_another_service_that_has_taken_its_id() {
    ServiceRegistration replaced = paceline.register("db", 5432);
    paceline
        .registry()
        .registerAsync(ServiceInstance.builder("web").id("db").port(80).build())
        .join();

    assertThat(replaced.drain()).isEqualTo(Acknowledgements.NONE);
    replaced.close();

    assertThat(paceline.registry().registrations())
        .singleElement()
        .matches(instance -> instance.port() == 80 && instance.drainingUntil().isEmpty());
  }

  @Test
  void an_id_that_was_deregistered_through_the_registry_is_free_again() {
    ServiceRegistration deregistered = paceline.register("web", 9010);
    paceline.registry().deregister("web").join();

    assertThat(paceline.register("web", 9011).id()).isEqualTo("web");
    deregistered.close();
    assertThat(ports(paceline)).containsExactly(9011);
  }

  @Test
  void a_rejected_instance_does_not_end_the_registration_with_its_id() {
    ServiceRegistration kept = paceline.register("web", 9010);
    ServiceInstance.Builder huge = ServiceInstance.builder("web").port(9011);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> paceline.register(huge.meta(Map.of("k", "v".repeat(100_000))).build()));

    kept.close();

    assertThat(ports(paceline)).isEmpty();
  }

  @Test
  void a_registration_whose_instance_is_gone_closes_without_an_error() {
    ServiceRegistration deregistered = paceline.register("web", 9010);
    ServiceRegistration ofClosedMember = paceline.register("web", 9011);

    paceline.registry().deregister(deregistered.id()).join();
    assertThat(deregistered.drain()).isEqualTo(Acknowledgements.NONE);
    deregistered.close();

    paceline.close();
    assertThat(ofClosedMember.drain()).isEqualTo(Acknowledgements.NONE);
    ofClosedMember.close();
  }

  @Test
  void generated_ids_differ_in_more_than_their_case() {
    paceline.register("web", 9010);
    assertThat(paceline.register("WEB", 9011).id()).isEqualTo("WEB-2");
  }

  @Test
  void all_spellings_of_a_service_share_one_chooser() {
    assertThat(paceline.service("Web")).isSameAs(paceline.service("web"));
  }

  @Test
  void there_is_no_chooser_for_a_name_that_no_service_can_have() {
    assertThatIllegalArgumentException().isThrownBy(() -> paceline.service(""));
  }

  private static Paceline.Builder member() {
    return Paceline.builder().bind("127.0.0.1:0");
  }

  private static List<Integer> ports(Paceline member) {
    return member.catalog().lookupRegistered("web").entries().stream()
        .map(ServiceEntry::port)
        .toList();
  }
}
