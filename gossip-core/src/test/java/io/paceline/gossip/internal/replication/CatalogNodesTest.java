package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CatalogNodesTest {
  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final CatalogNodes nodes = new CatalogNodes(builder, Set.of("web", "Web")::contains);

  @Test
  @Promise("G8")
  void a_paceline_member_is_shown_before_a_serf_agent_whichever_came_first() {
    NodeEntry paceline =
        NodeEntry.builder("web", "10.0.0.2", "dc1")
            .meta(Map.of(MemberNode.PROTOCOL_TAG, "1"))
            .build();

    put("Web");
    nodes.put(paceline);
    assertThat(visible()).containsExactly("web");

    nodes.remove("Web");
    put("Web");
    assertThat(visible()).containsExactly("web");
  }

  @Test
  @Promise("G8")
  void a_member_is_shown_when_the_same_name_in_another_case_leaves() {
    put("Web");
    put("web");
    assertThat(visible()).containsExactly("Web");

    nodes.remove("Web");
    assertThat(visible()).containsExactly("web");
    nodes.remove("web");
    assertThat(visible()).isEmpty();
  }

  private void put(String name) {
    nodes.put(NodeEntry.builder(name, "10.0.0.1", "dc1").build());
  }

  private List<String> visible() {
    return builder.snapshot().nodes().stream().map(NodeEntry::name).toList();
  }
}
