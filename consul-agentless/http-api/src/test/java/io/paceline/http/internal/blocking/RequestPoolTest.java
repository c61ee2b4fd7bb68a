package io.paceline.http.internal.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.http.internal.TestAgent;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RequestPoolTest {
  @Test
  void a_change_wakes_a_blocking_query_while_the_pool_is_busy() throws Exception {
    int threads = Runtime.getRuntime().availableProcessors();
    Semaphore finish = new Semaphore(0);
    for (int i = 0; i < threads; i++) {
      RequestPool.EXECUTOR.execute(finish::acquireUninterruptibly);
    }
    try (TestAgent agent = new TestAgent("a")) {
      String index = agent.get("/v1/catalog/services").headers().get(QueryIndexes.HEADER);
      var watch = agent.send("GET", "/v1/catalog/services?index=" + index, "");

      agent.send("PUT", "/v1/agent/service/register", "{'Name':'web'}").join();

      assertThat(watch.get(20, TimeUnit.SECONDS).body().utf8()).contains("web");
    } finally {
      finish.release(threads);
    }
  }
}
