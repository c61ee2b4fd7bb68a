package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.wire.SerfCodec;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TagCacheTest {
  private final TagCache tags = new TagCache();

  @Test
  void members_with_equal_tags_share_one_map_in_the_public_api() {
    Map<String, String> one = tags.of(SerfCodec.encodeTags(Map.of("role", "web")));
    Map<String, String> other = tags.of(SerfCodec.encodeTags(Map.of("role", "web")));
    assertThat(one).isEqualTo(Map.of("role", "web")).isSameAs(other);
    assertThat(member(one).tags()).isSameAs(one);
  }

  @Test
  void many_distinct_tag_sets_are_all_decoded_correctly() {
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 1_000; i++) {
        Map<String, String> expected = Map.of("number", "" + i);
        assertThat(tags.of(SerfCodec.encodeTags(expected))).isEqualTo(expected);
      }
    }
  }

  @Test
  void malformed_tags_are_read_as_empty() {
    assertThat(tags.of(Bytes.wrap(new byte[] {-1, 1, 2, 3}))).isEmpty();
  }

  private static Member member(Map<String, String> tags) {
    PeerAddress address = new PeerAddress(InetAddress.getLoopbackAddress(), 1);
    return Members.of("a", address, tags, MemberStatus.ALIVE, false, Versions.SERF, 1);
  }
}
