package io.paceline.http.internal.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.testing.Promise;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueryIndexesTest {
  /** More distinct reads than the agent can track. */
  private static final int MANY = 30_000;

  private Instant now = Instant.parse("2025-01-01T00:00:00Z");
  private final QueryIndexes indexes = new QueryIndexes(new HeapBudget(), () -> now);

  @Test
  void an_agent_that_started_earlier_issues_the_higher_index_later() {
    index("web");
    now = now.plusSeconds(60);
    long ofNewerAgent = index(new QueryIndexes(new HeapBudget(), () -> now), "db");
    now = now.plusMillis(1);

    assertThat(index("db")).isGreaterThan(ofNewerAgent);
  }

  @Test
  void a_client_moves_the_indexes_past_a_clock_that_is_ahead_but_cannot_use_them_up() {
    long ahead = now.plusSeconds(3_600).toEpochMilli();
    indexes.onSeen(ahead);
    indexes.onSeen(Long.MAX_VALUE);
    indexes.onSeen(-1);

    assertThat(index("web")).isEqualTo(ahead + 1);
  }

  @Test
  @Promise("L8")
  void the_least_recently_used_read_is_forgotten_and_gets_a_higher_index() {
    long first = index("web");

    IntStream.range(0, MANY).forEach(i -> index("other-" + i));

    assertThat(index("web")).isGreaterThan(first);
  }

  @Test
  void an_unused_index_expires_and_one_in_use_does_not() {
    long web = index("web");
    long deleted = index("deleted");

    for (int i = 0; i < 2; i++) {
      now = now.plus(QueryIndexes.IDLE_TIMEOUT.dividedBy(2));
      assertThat(index("web")).isEqualTo(web);
    }

    assertThat(index("deleted")).isGreaterThan(deleted);
  }

  @Test
  void new_reads_keep_their_indexes_although_the_others_were_more_popular() {
    IntStream.range(0, MANY * 5).forEach(i -> index("popular-" + i / 5));

    List<Long> first = indexesOfNewReads();

    assertThat(indexesOfNewReads()).isEqualTo(first);
  }

  private List<Long> indexesOfNewReads() {
    return IntStream.range(0, 1_000).mapToObj(i -> index("new-" + i)).toList();
  }

  private long index(String service) {
    return index(indexes, service);
  }

  private static long index(QueryIndexes indexes, String service) {
    HttpCall call =
        HttpCall.of("GET", "/v1/health/service/" + service, service, Map.of(), Bytes.EMPTY);
    HttpReply reply = indexes.indexed(call, HttpReply.text(200, "unchanged"));
    return Long.parseLong(reply.headers().getOrDefault(QueryIndexes.HEADER, ""));
  }
}
