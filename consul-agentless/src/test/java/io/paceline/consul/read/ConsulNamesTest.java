package io.paceline.consul.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.model.ConsulModel;
import io.paceline.consul.model.VirtualDriver;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ConsulNamesTest {
  /** A store that records every write. */
  private static final class RecordingStore implements ServiceNameStore {
    final List<Set<String>> written = new ArrayList<>();

    @Override
    public Optional<Set<String>> read() {
      return written.isEmpty() ? Optional.empty() : Optional.of(written.get(written.size() - 1));
    }

    @Override
    public void write(Set<String> names) {
      written.add(names);
    }
  }

  private final RecordingStore store = new RecordingStore();

  @Test
  void names_are_incomplete_until_the_whole_list_was_read() {
    ConsulNames names = new ConsulNames(store);
    assertThat(names.isComplete()).isFalse();
    names.add("db");
    assertThat(names.isComplete()).isFalse();
    names.onWholeList(Set.of("db"));
    assertThat(names.isComplete()).isTrue();
    assertThat(names.contains("DB")).isTrue();
  }

  @Test
  void name_stays_consuls_when_its_last_instance_is_gone() {
    ConsulNames names = new ConsulNames(store);
    names.add("db");
    names.onWholeList(Set.of("db"));
    names.onWholeList(Set.of("other"));
    assertThat(names.contains("db")).isTrue();
  }

  @Test
  @Promise("C2")
  void list_of_an_earlier_run_stands_in_until_consul_answers() {
    ConsulNames first = new ConsulNames(store);
    first.add("db");
    first.onWholeList(Set.of("db"));
    first.onWholeList(Set.of("db"));
    assertThat(store.written).as("written when it changes").containsExactly(Set.of("db"));

    ConsulNames restarted = new ConsulNames(store);
    assertThat(restarted.contains("db")).isTrue();
    assertThat(restarted.contains("only-gossip")).isFalse();
  }

  @Test
  void only_the_leader_can_remove_a_stored_name() {
    ConsulModel consul = new ConsulModel(ConsulModel.newClock(), 3, 1);
    consul.put(
        "catalog/register",
        "{\"Node\":\"n\",\"Address\":\"10.0.0.9\",\"Service\":{\"Service\":\"db\"}}");
    store.write(Set.of("db", "retired"));
    VirtualDriver driver = new VirtualDriver(consul, 0);
    driver.refusal =
        request ->
            Optional.of(new ConsulResponse(200, "{}", ConsulResponse.Headers.NONE))
                .filter(replaying -> request.toString().contains("stale"));

    NameList list = new NameList(driver.servers(), new ConsulNames(store), () -> {});
    consul.time().runFor(Duration.ofSeconds(5));

    assertThat(list.hasResponse()).isTrue();
    assertThat(store.read().orElseThrow()).contains("db").doesNotContain("retired");
  }

  @Test
  void made_up_names_are_forgotten_beyond_a_bound_but_none_that_consul_has_now() {
    ConsulNames names = new ConsulNames(store);
    Set<String> jobs =
        IntStream.rangeClosed(0, ConsulNames.PAST_MAX)
            .mapToObj(i -> "job-" + i)
            .collect(Collectors.toSet());
    jobs.forEach(names::add);
    names.onWholeList(jobs);
    names.add("db");
    names.onWholeList(Set.of("db"));
    assertThat(names.contains("db")).isTrue();
    assertThat(names.contains("job-1")).isFalse();
  }
}
