package io.paceline.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;

class ReactiveAttemptsTest {
  @Test
  void a_full_connection_pool_does_not_count_against_the_instance() throws IOException {
    ConnectionProvider pool =
        ConnectionProvider.builder("one")
            .maxConnections(1)
            .pendingAcquireTimeout(Duration.ofMillis(50))
            .build();
    try (ServerSocket hung = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      Mono<?> request =
          HttpClient.create(pool).remoteAddress(hung::getLocalSocketAddress).get().response();

      Throwable failure = catchThrowable(() -> Mono.when(request, request).block());

      assertThat(failure).hasMessageContaining("PoolAcquireTimeoutException");
      assertThat(ReactiveAttempts.isOfTransport(failure)).isFalse();
    } finally {
      pool.dispose();
    }
  }
}
