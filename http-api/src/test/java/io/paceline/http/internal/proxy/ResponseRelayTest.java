package io.paceline.http.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.StreamedChunks;
import java.io.ByteArrayInputStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ResponseRelayTest {
  private final Semaphore permits = new Semaphore(1);

  private HttpReply relay(CompletableFuture<HttpReply> reply) throws Exception {
    return new ResponseRelay(reply, permits)
        .read(200, Map.of(), new ByteArrayInputStream(new byte[200_000]));
  }

  @Test
  void a_slow_client_keeps_its_thread_only_with_a_permit() throws Exception {
    CompletableFuture<HttpReply> reply = new CompletableFuture<>();
    FutureTask<HttpReply> first = new FutureTask<>(() -> relay(reply));
    new Thread(first).start();
    await().until(() -> permits.availablePermits() == 0);

    assertThatThrownBy(() -> relay(new CompletableFuture<>())).hasMessageContaining("too slowly");

    String start = String.join("", StreamedChunks.of(reply.get().stream().orElseThrow()));
    String rest = String.join("", StreamedChunks.of(first.get().stream().orElseThrow()));
    assertThat(start.length() + rest.length()).isEqualTo(200_000);
    assertThat(permits.availablePermits()).isEqualTo(1);
  }
}
