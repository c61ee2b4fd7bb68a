package io.paceline.consul.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

class AwaitedCopiesTest {
  private final AwaitedCopies copies = new AwaitedCopies();

  @Test
  void only_a_missing_copy_is_pending_and_only_until_it_arrives() {
    // A copy is pending for only a second, which a paused test may miss.
    await()
        .until(
            () -> {
              copies.update("web", false);
              copies.update("web", true);
              return copies.isPending("WEB");
            });
    assertThat(copies.isPending("db")).isFalse();

    copies.update("web", false);
    assertThat(copies.isPending("web")).isFalse();
  }

  @Test
  void copy_that_never_arrives_is_waited_for_once() {
    copies.update("web", true);
    await().until(() -> !copies.isPending("web"));

    copies.update("web", true);
    assertThat(copies.isPending("web")).isFalse();
  }
}
