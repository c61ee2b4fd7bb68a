package io.paceline.http.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.http.internal.changes.ChangeFeed.Topic;
import io.paceline.http.internal.routing.HttpStream;
import io.paceline.http.internal.routing.StreamedChunks;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ChangeFeedTest implements ChangeFeed.Source {
  private static final NodeEntry NODE = NodeEntry.builder("n", "127.0.0.1", "dc1").build();
  private static final Set<Topic> ALL = EnumSet.allOf(Topic.class);

  private final SnapshotBuilder services = new SnapshotBuilder();
  private final History history = new History(() -> {});
  private final HttpStream stream = new HttpStream(closed -> {});
  private List<Member> members = List.of(member("a", MemberStatus.ALIVE));

  @Override
  public List<Member> members() {
    return members;
  }

  @Override
  public CatalogSnapshot catalog() {
    return services.snapshot();
  }

  @Override
  public History history() {
    return history;
  }

  @Test
  void sends_a_snapshot_and_then_only_changes() {
    put("web", "w1", 80);
    ChangeFeed feed = new ChangeFeed(this, ALL, "", stream);
    assertThat(changes(feed)).containsExactly("member a", "service w1", "ready");
    assertThat(changes(feed)).isEmpty();

    put("web", "w2", 81);
    members = List.of(member("a", MemberStatus.FAILED), member("b", MemberStatus.ALIVE));
    history.onMembership(SerfMemberEvent.Failed.of(members.get(0)));
    assertThat(changes(feed))
        .containsExactly("member a", "member b", "service w2", "history member-failed a");

    services.remove("web", "n", "w1");
    members = List.of(member("a", MemberStatus.FAILED));
    assertThat(changes(feed)).containsExactly("member-gone b", "service-gone w1");
    services.remove("web", "n", "w2");
    assertThat(changes(feed)).containsExactly("service-gone w2");
  }

  @Test
  void changes_are_coalesced_for_a_slow_client() {
    ChangeFeed feed = new ChangeFeed(this, EnumSet.of(Topic.SERVICES), "", stream);
    changes(feed);
    // Fill the buffer to simulate a client that isn't reading.
    while (stream.offer(Bytes.utf8("x".repeat(1_000)))) {}
    put("web", "w1", 80);
    assertThat(feed.offerChanges()).isTrue();
    put("web", "w2", 80);
    put("api", "short", 80);
    services.remove("api", "n", "short");
    assertThat(feed.offerChanges()).isTrue();
    StreamedChunks.of(stream);
    assertThat(changes(feed)).containsExactly("service w1", "service w2");
  }

  @Test
  void one_service_and_topics_are_chosen() {
    put("web", "w1", 80);
    put("api", "a1", 80);
    history.onMembership(SerfMemberEvent.Joined.of(members.get(0)));
    assertThat(changes(new ChangeFeed(this, EnumSet.of(Topic.SERVICES), "WEB", stream)))
        .containsExactly("service w1", "ready");
    assertThat(changes(new ChangeFeed(this, EnumSet.of(Topic.HISTORY), "", stream)))
        .containsExactly("history member-join a", "ready");
    assertThat(changes(new ChangeFeed(this, EnumSet.of(Topic.EVENTS), "", stream)))
        .containsExactly("ready");
  }

  @Test
  void history_keeps_a_bounded_number() {
    for (int i = 0; i < 2 * History.MAX_ENTRIES; i++) {
      history.onMembership(SerfMemberEvent.Joined.of(members.get(0)));
    }
    assertThat(history.ofMembersAfter(0)).hasSize(History.MAX_ENTRIES);
    assertThat(history.ofMembersAfter(history.last() - 1)).hasSize(1);
  }

  private void put(String service, String id, int port) {
    ServiceInstance instance = InstanceBuilder.of(service).id(id).node("n").port(port).build();
    services.put(ServiceEntry.of(instance, NODE));
  }

  private static Member member(String name, MemberStatus status) {
    PeerAddress address =
        PeerAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 7946));
    return Members.of(name, address, Map.of(), status, false, Versions.SERF, 1);
  }

  /** Returns the name and subject of each event. */
  private List<String> changes(ChangeFeed feed) {
    feed.offerChanges();
    return StreamedChunks.of(stream).stream().map(ChangeFeedTest::brief).toList();
  }

  private static String brief(String event) {
    String name = event.substring("event: ".length(), event.indexOf('\n'));
    String type = name.equals("history") ? " " + field(event, "Type") : "";
    String subject = event.contains("\"ID\"") ? field(event, "ID") : field(event, "Name");
    return (name + type + " " + subject).strip();
  }

  private static String field(String event, String name) {
    int at = event.indexOf("\"" + name + "\":\"");
    return at < 0
        ? ""
        : event.substring(at + name.length() + 4, event.indexOf('"', at + name.length() + 4));
  }

  @Test
  void changes_of_a_catalog_that_is_not_current_lie_between_two_freshness_events() {
    services.freshness(FreshnessCause.UNAVAILABLE.unknown("starting"));
    put("web", "w1", 80);
    ChangeFeed feed = new ChangeFeed(this, EnumSet.of(Topic.SERVICES), "", stream);
    feed.offerChanges();
    services.freshness(Freshness.CURRENT);
    put("web", "w2", 80);
    feed.offerChanges();

    assertThat(String.join("", StreamedChunks.of(stream)))
        .containsSubsequence(
            "event: freshness",
            "unknown",
            "starting",
            "w1",
            "ready",
            "w2",
            "event: freshness",
            "current");
  }
}
