package io.paceline.spring;

import static io.paceline.spring.PacelineHeartbeats.availableServices;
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

    var alive = availableServices(source.instance(web).snapshot());
    var suspect =
        availableServices(
            source.instance(InstanceBuilder.from(web), SuspicionLevel.SUSPECTED).snapshot());
    var removed = availableServices(source.remove(web).snapshot());

    assertThat(List.of(alive, suspect, removed)).doesNotHaveDuplicates();
  }
}
