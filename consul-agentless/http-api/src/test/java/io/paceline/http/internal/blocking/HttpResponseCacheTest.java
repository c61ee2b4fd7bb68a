package io.paceline.http.internal.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.NodeEntry;
import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.testing.fakes.FakeSource;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpResponseCacheTest {
  private final FakeSource catalog = new FakeSource();
  private long nanos;
  private final HttpResponseCache cache =
      new HttpResponseCache(catalog.serviceCatalog(), () -> nanos);
  private int reads;

  @Test
  void serves_a_response_again_until_its_inputs_or_parameters_differ() {
    get("/a", "first", 1);
    get("/a?index=5&wait=1s&token=t", "first", 1);
    assertThat(reads).isOne();

    get("/a", "second", 1);
    get("/a?passing", "second", 1);
    assertThat(reads).isEqualTo(3);
  }

  @Test
  void a_response_expires_although_its_inputs_are_unchanged() {
    get("/a", "", 1);
    nanos = HttpResponseCache.MAX_AGE.toNanos() - 1;
    get("/a", "", 1);
    assertThat(reads).isOne();

    nanos++;
    get("/a", "", 1);
    assertThat(reads).isEqualTo(2);
  }

  @Test
  void does_not_keep_an_order_by_round_trip() {
    get("/a?near=_agent", "", 1);
    get("/a?near=_agent", "", 1);
    assertThat(reads).isEqualTo(2);
  }

  @Test
  void keeps_no_more_than_its_limit() {
    int third = HttpResponseCache.MAX_BYTES / 3;
    List.of("/a", "/b", "/c", "/a", "/b", "/c").forEach(path -> get(path, "", third));
    assertThat(reads).isGreaterThan(3);
  }

  @Test
  void evicts_no_response_for_one_that_cannot_fit() {
    get("/a", "", HttpResponseCache.MAX_BYTES / 3);
    get("/huge", "", HttpResponseCache.MAX_BYTES);
    get("/a", "", HttpResponseCache.MAX_BYTES / 3);
    assertThat(reads).isEqualTo(2);
  }

  @Test
  void does_not_keep_a_response_if_the_catalog_changed_during_the_read() {
    cache.get(
        TestAgent.call("GET", "/a", ""),
        call -> {
          catalog.node(NodeEntry.builder("n", "10.0.0.1", "dc1").build());
          return HttpReply.empty();
        },
        now -> "");

    get("/a", "", 1);
    assertThat(reads).isOne();
  }

  private void get(String uri, String inputs, int size) {
    cache.get(
        TestAgent.call("GET", uri, ""),
        call -> {
          reads++;
          return HttpReply.json(Bytes.wrap(new byte[size]));
        },
        now -> inputs);
  }
}
