package io.paceline.gossip.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.common.internal.concurrent.Futures;
import io.paceline.gossip.internal.replication.CatalogTags;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AnnouncedTagsTest {
  private final GossipConfig config = GossipConfig.lan("n").build();
  private Map<String, String> announced = Map.of();
  private final AnnouncedTags tags =
      new AnnouncedTags(
          config.toBuilder().tag("own", "1").build(),
          all -> {
            announced = all;
            return Futures.DONE;
          });

  @Test
  void the_restart_tag_and_the_users_tags_do_not_overwrite_each_other() {
    tags.setRestarting(Duration.ofSeconds(30)).join();
    assertThat(announced).containsKeys("own", CatalogTags.RESTART);

    tags.setOwn(Map.of("other", "2")).join();
    assertThat(announced).containsKeys("other", CatalogTags.RESTART);
  }

  @Test
  void replacing_the_users_tags_keeps_reserved_tags_from_the_configuration() {
    AnnouncedTags configured =
        new AnnouncedTags(
            config.toBuilder().tags(Map.of("own", "1", "pl_c", "dc1")).build(),
            all -> {
              announced = all;
              return Futures.DONE;
            });

    configured.setOwn(Map.of("other", "2")).join();

    assertThat(announced)
        .isEqualTo(Map.of("other", "2", "pl_c", "dc1", CatalogTags.RELEASE, "dev"));
  }

  @Test
  void an_agent_with_the_largest_accepted_tags_can_still_announce_a_restart() {
    GossipConfig agent = config.toBuilder().agent(true).build();
    AnnouncedTags full = new AnnouncedTags(agent, all -> Futures.DONE);
    assertThatIllegalArgumentException()
        .isThrownBy(
            () ->
                IntStream.range(400, 512)
                    .forEach(size -> full.setOwn(Map.of("own", "x".repeat(size))).join()));

    assertThat(full.setRestarting(Duration.ofSeconds(60))).isCompleted();
  }
}
