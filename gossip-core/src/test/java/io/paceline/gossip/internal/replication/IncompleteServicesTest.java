package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.replication.VirtualCatalogs.Node;
import io.paceline.testing.Promise;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class IncompleteServicesTest {
  private final VirtualCatalogs cluster = new VirtualCatalogs(1);
  private final Node reader = cluster.start("reader", 0);

  @Test
  @Promise("F4")
  void a_service_whose_last_owner_went_silent_is_unknown_for_a_minute_and_then_absent() {
    owner("a", "only", "shared");
    owner("b", "shared");
    fail("a");
    cluster.runFor(IncompleteServices.SILENT_FOR.minusSeconds(1));
    assertThat(reader.snapshot().service("only").isInconclusive()).isTrue();
    assertThat(reader.snapshot().service("shared").freshness().isCurrent()).isTrue();
    assertThat(reader.snapshot().service("typo").isAbsent()).isTrue();
    assertThat(reader.snapshot().freshness().isCurrent()).isTrue();

    cluster.runFor(Duration.ofSeconds(2));
    assertThat(reader.snapshot().service("only").isAbsent()).isTrue();
  }

  @Test
  @Promise("F4")
  void a_service_is_absent_at_once_if_its_owner_was_suspect_for_the_whole_minute() {
    owner("a", "web");
    long suspectedNanos = cluster.now();
    cluster.runFor(IncompleteServices.SILENT_FOR.plusSeconds(30));
    reader.catalog.onMemberFailed(cluster.now(), "a", suspectedNanos, false);
    assertThat(reader.snapshot().service("web").isAbsent()).isTrue();
  }

  @Test
  @Promise("F4")
  void a_new_instance_makes_the_service_of_a_silent_owner_current_again() {
    owner("a", "web", "db");
    fail("a");
    owner("b", "WEB");
    assertThat(reader.snapshot().service("web").freshness().isCurrent()).isTrue();
    assertThat(reader.snapshot().service("db").isInconclusive()).isTrue();
  }

  @Test
  void the_services_of_a_silent_owner_are_absent_once_it_is_known_to_be_gone() {
    owner("a", "web");
    fail("a");
    reader.catalog.onMemberGone("a");
    assertThat(reader.snapshot().service("web").isAbsent()).isTrue();
  }

  @Test
  void a_silent_owner_that_returns_without_its_service_makes_it_absent() {
    owner("a", "web");
    fail("a");
    owner("a");
    assertThat(reader.snapshot().service("web").isAbsent()).isTrue();
  }

  private void owner(String name, String... services) {
    Node owner = cluster.start(name, 0);
    for (String service : services) {
      owner.register(service, service);
    }
    cluster.announce(owner);
    cluster.runFor(Duration.ofSeconds(10));
  }

  private void fail(String name) {
    cluster.kill(cluster.node(name));
    reader.catalog.onMemberFailed(cluster.now(), name, cluster.now(), false);
  }
}
