package io.paceline.catalog.balancer;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.WatchedCatalog;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoutingTest {
  @Test
  void to_string_says_which_parts_are_set_without_showing_the_key() {
    assertThat(Routing.key("session").and(Routing.prefer(ServiceFilter.tag("v2"))))
        .hasToString("Routing[key=true, only=false, prefer=true]");
  }

  @Test
  void a_call_with_a_key_waits_until_the_catalog_has_loaded() {
    WatchedCatalog source = new WatchedCatalog();
    source.freshness(FreshnessCause.LOADING.unknown("joining"));
    source.put("own", 80);
    ServiceChooser chooser = ServiceChooser.builder(source.serviceCatalog(), "web").build();
    List<Routing> keys = IntStream.range(0, 20).mapToObj(i -> Routing.key("user-" + i)).toList();

    assertThat(chooser.choose()).as("any instance will do without a key").isPresent();
    assertThat(chooser.choose(keys.get(0))).isEmpty();
    List<CompletableFuture<Integer>> calls =
        keys.stream()
            .map(
                key ->
                    chooser.callAsync(
                        key, to -> completedFuture(to.port()), port -> CallOutcome.SUCCESS))
            .toList();
    source.put("peer", 81);
    assertThat(calls).noneMatch(CompletableFuture::isDone);

    source.freshness(Freshness.CURRENT);
    assertThat(calls.stream().map(CompletableFuture::join))
        .contains(80, 81)
        .containsExactlyElementsOf(
            keys.stream().map(key -> chooser.choose(key).orElseThrow().port()).toList());
  }

  @Test
  void a_member_that_finds_no_peer_routes_keys_to_the_instances_that_it_has() {
    WatchedCatalog source = new WatchedCatalog();
    source.freshness(FreshnessCause.LOADING.partial(0, "no seed responds"));
    source.put("own", 80);
    ServiceChooser chooser = ServiceChooser.builder(source.serviceCatalog(), "web").build();

    assertThat(chooser.choose(Routing.key("user"))).isPresent();
  }
}
