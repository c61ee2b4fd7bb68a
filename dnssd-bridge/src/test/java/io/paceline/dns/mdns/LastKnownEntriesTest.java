package io.paceline.dns.mdns;

import static io.paceline.dns.mdns.VirtualLink.web;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.dns.mdns.Publications.LocalNode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Name;

/** Each instance has the name of its node as its ID. */
class LastKnownEntriesTest {
  private static final LocalNode LOCAL = new LocalNode("own", null, Name.root, List.of());
  private static final Freshness STALE = Freshness.stale(0, "test");

  private final LastKnownEntries entries = new LastKnownEntries();
  private final SnapshotBuilder members = new SnapshotBuilder();

  private static ServiceInstance instance(String node) {
    return web(node).node(node).build();
  }

  private static NodeEntry.Builder node(String name) {
    return NodeEntry.builder(name, "10.0.0.1", "dc1");
  }

  private List<String> publishedAfter(Freshness freshness, String... nodes) {
    var instances = Stream.of(nodes).map(node -> instance(node)).toArray(ServiceInstance[]::new);
    ServiceView view = Catalogs.of(instances).service("web").withFreshness(freshness);
    entries.update("web", view, members.snapshot(), LOCAL);
    return entries.of("web").stream().map(entry -> entry.instance().id()).toList();
  }

  @Test
  void an_instance_that_a_view_lacks_stays_published_until_the_view_is_current() {
    publishedAfter(Freshness.CURRENT, "a", "b");
    assertThat(publishedAfter(Freshness.unknown("cut"), "b", "c")).containsExactly("a", "b", "c");
    assertThat(publishedAfter(Freshness.CURRENT, "c")).containsExactly("c");
  }

  @Test
  void a_local_deregistration_withdraws_an_instance_without_a_current_view() {
    members.putNode(node("own").build());
    members.put(ServiceEntry.of(instance("own"), node("own").build()));
    publishedAfter(Freshness.CURRENT, "own");
    assertThat(publishedAfter(STALE)).containsExactly("own");

    members.remove("web", "own", "own");
    assertThat(publishedAfter(STALE)).isEmpty();
  }

  @Test
  void a_crash_withdraws_the_instances_of_that_member_although_their_service_is_stale() {
    publishedAfter(Freshness.CURRENT, "crashed", "missing");
    members.putNode(node("crashed").crashed(true).build());
    members.putNode(node("missing").build());
    assertThat(publishedAfter(STALE)).containsExactly("missing");
  }
}
