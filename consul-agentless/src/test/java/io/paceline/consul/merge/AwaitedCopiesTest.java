package io.paceline.consul.merge;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AwaitedCopiesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Test
  void only_the_lookup_of_a_missing_copy_waits_and_only_until_it_arrives() {
    AwaitedCopies copies = new AwaitedCopies(Duration.ofHours(1));
    copies.update(Set.of("web"));
    CompletableFuture<Void> web = copies.arrival("WEB");
    copies.update(Set.of("web"));

    assertThat(web).isNotDone();
    assertThat(copies.arrival("db")).isDone();

    copies.update(Set.of());
    assertThat(web).succeedsWithin(PATIENCE);
  }

  @Test
  void copy_that_never_arrives_is_waited_for_once() {
    AwaitedCopies copies = new AwaitedCopies(Duration.ofMillis(1));
    copies.update(Set.of("web"));
    assertThat(copies.arrival("web")).succeedsWithin(PATIENCE);

    copies.update(Set.of("web"));
    assertThat(copies.arrival("web")).isDone();
  }
}
