package io.paceline.http.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.blocking.QueryIndexes;
import io.paceline.http.internal.routing.HttpReply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CoordinateWatchTest {
  private static final String NODES = "/v1/coordinate/nodes";

  @Test
  void a_watch_gets_the_first_coordinate_of_a_member_with_a_new_index() throws Exception {
    try (TestAgent a = new TestAgent("a");
        TestAgent b = new TestAgent("b")) {
      HttpReply seen = a.get(NODES);
      a.join(b);
      while (!seen.body().utf8().contains("\"Node\":\"b\"")) {
        String index = seen.headers().getOrDefault(QueryIndexes.HEADER, "");
        HttpReply next = a.send("GET", NODES + "?wait=10m&index=" + index, "").get();
        assertThat(next.status()).isEqualTo(200);
        if (!index.equals(next.headers().get(QueryIndexes.HEADER))) {
          // Like a real watch, accept a response only if its index has changed.
          seen = next;
        }
      }
    }
  }

  @Test
  void a_watch_gets_each_coordinate_of_an_external_node() throws Exception {
    try (TestAgent a = new TestAgent("a")) {
      a.send("PUT", "/v1/catalog/register", "{'Node':'db','Address':'10.0.0.9'}").join();
      for (String first : List.of("0.125", "0.375")) {
        String index = a.get(NODES).headers().get(QueryIndexes.HEADER);
        var watch = a.send("GET", NODES + "?wait=10m&index=" + index, "");
        a.send(
                "PUT",
                "/v1/coordinate/update",
                "{'Node':'db','Coord':{'Vec':[" + first + ",0,0,0,0,0,0,0]}}")
            .join();
        assertThat(watch.get().body().utf8()).contains(first);
      }
    }
  }
}
