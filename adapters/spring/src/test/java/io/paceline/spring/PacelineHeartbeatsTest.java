package io.paceline.spring;

import static io.paceline.spring.PacelineHeartbeats.differInAvailability;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.testing.fakes.FakeSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PacelineHeartbeatsTest {
  @Test
  void both_the_suspicion_and_the_removal_of_a_last_instance_change_its_availability() {
    FakeSource source = new FakeSource().node("n", "10.0.0.1", Map.of());
    ServiceInstance web = InstanceBuilder.of("web").node("n").port(80).build();

    var alive = source.instance(web).snapshot().services();
    var suspect =
        source.instance(InstanceBuilder.from(web), SuspicionLevel.SUSPECTED).snapshot().services();
    var removed = source.remove(web).snapshot().services();

    assertThat(differInAvailability(List.of(), alive)).isTrue();
    assertThat(differInAvailability(alive, suspect)).isTrue();
    assertThat(differInAvailability(suspect, removed)).isTrue();
  }

  @Test
  void a_change_beside_a_passing_instance_leaves_the_availability_alone() {
    FakeSource source = new FakeSource().node("n", "10.0.0.1", Map.of());
    InstanceBuilder web = InstanceBuilder.of("web").node("n").port(80);

    var one = source.instance(web.id("web-2").build()).snapshot().services();
    var two = source.instance(web.id("web-1"), SuspicionLevel.SUSPECTED).snapshot().services();

    assertThat(two).isNotEqualTo(one);
    assertThat(differInAvailability(one, two)).isFalse();
  }
}
