package io.paceline.http.internal.proxy;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AclStatusTest {
  private CompletableFuture<Boolean> answer = failedFuture(new IOException("down"));
  private long nowNanos;
  private final AclStatus status = new AclStatus(() -> answer, () -> nowNanos);

  @Test
  void agent_that_started_in_an_outage_learns_of_acls_and_remembers_them_in_the_next() {
    assertThat(status.isKnownToBeEnabled().join()).isFalse();
    answer = completedFuture(true);
    assertThat(status.isKnownToBeEnabled().join()).isTrue();
    answer = failedFuture(new IOException("down"));
    nowNanos += Duration.ofDays(1).toNanos();
    assertThat(status.isKnownToBeEnabled().join()).isTrue();
  }

  @Test
  void servers_without_acls_are_asked_again_after_five_minutes() {
    answer = completedFuture(false);
    assertThat(status.isKnownToBeEnabled().join()).isFalse();
    answer = completedFuture(true);
    assertThat(status.isKnownToBeEnabled().join()).isFalse();
    nowNanos += Duration.ofMinutes(5).toNanos();
    assertThat(status.isKnownToBeEnabled().join()).isTrue();
  }
}
