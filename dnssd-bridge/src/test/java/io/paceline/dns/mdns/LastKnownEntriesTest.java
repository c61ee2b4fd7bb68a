package io.paceline.dns.mdns;

import static io.paceline.dns.mdns.VirtualLink.web;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LastKnownEntriesTest {
  private final LastKnownEntries entries = new LastKnownEntries();

  private List<String> publishedAfter(Freshness freshness, String... ids) {
    var instances = Stream.of(ids).map(id -> web(id).build()).toArray(ServiceInstance[]::new);
    ServiceView view = Catalogs.of(instances).service("web").withFreshness(freshness);
    entries.update("web", view, entry -> entry.instance().id().equals("deregistered"));
    return entries.of("web").stream().map(entry -> entry.instance().id()).toList();
  }

  @Test
  void only_a_current_view_or_a_local_deregistration_withdraws_an_instance() {
    publishedAfter(Freshness.CURRENT, "a", "b", "deregistered");
    assertThat(publishedAfter(Freshness.unknown("cut"), "b", "c")).containsExactly("a", "b", "c");
    assertThat(publishedAfter(Freshness.CURRENT, "c")).containsExactly("c");
  }
}
