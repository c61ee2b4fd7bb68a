package io.paceline.gossip.swim;

import static io.paceline.gossip.swim.TestEngine.B;
import static io.paceline.gossip.swim.TestEngine.C;
import static io.paceline.gossip.swim.TestEngine.D;
import static io.paceline.gossip.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.message.Ack;
import io.paceline.gossip.message.Alive;
import io.paceline.gossip.message.Dead;
import io.paceline.gossip.message.IndirectPing;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.Ping;
import io.paceline.gossip.message.Suspect;
import org.junit.jupiter.api.Test;

/** How news travel (SWIM section 4.1; wire reference, section 6.6). */
class DisseminationTest {
  private final TestEngine a = new TestEngine();

  @Test
  void news_ride_on_an_ack_that_leaves_anyway() {
    a.receive(B, alive(1, "b"));
    a.receive(B, new Ping(7, "a", "b", null));
    RecordingOutbox.Packet packet = a.out.packets.get(0);
    assertThat(packet.parts().get(0)).isInstanceOf(Ack.class);
    assertThat(packet.parts()).contains(alive(1, "a"), alive(1, "b"));
  }

  @Test
  void news_after_a_silence_are_gossiped_at_once() {
    a.knows("b");
    a.passAcking(30_000);
    a.out.clear();
    a.receive(B, alive(1, "c"));
    a.pass(0);
    assertThat(a.out.messagesTo(B, Alive.class)).containsExactly(alive(1, "c"));
  }

  @Test
  void news_that_come_up_soon_after_others_wait_until_half_an_interval_or_one_and_a_half_later() {
    a.knows("b");
    a.passAcking(30_000);
    a.out.clear();
    a.receive(B, alive(1, "c"));
    a.pass(50);
    a.receive(B, alive(1, "d"));
    a.pass(30);
    a.receive(B, alive(1, "e"));
    a.pass(19);
    assertThat(a.out.messages(Alive.class)).doesNotContain(alive(1, "d"), alive(1, "e"));
    a.pass(201);
    assertThat(a.out.messages(Alive.class)).contains(alive(1, "d"), alive(1, "e"));
  }

  @Test
  void a_lone_member_saves_its_first_gossip_tick_for_its_first_peer() {
    a.pass(1_000);
    a.receive(B, alive(1, "b"));
    a.pass(0);
    assertThat(a.out.messagesTo(B, Alive.class)).contains(alive(1, "a"));
  }

  @Test
  void each_piece_of_news_leaves_at_most_as_often_as_the_retransmit_limit() {
    a.receive(B, alive(1, "b"));
    a.pass(30_000);
    long sent = a.out.messages(Alive.class).stream().filter(m -> m.node().equals("b")).count();
    assertThat(sent).isEqualTo(SwimMath.retransmitLimit(4, 2));
  }

  @Test
  void without_news_no_gossip_leaves() {
    a.knows("b");
    a.pass(30_000);
    a.out.clear();
    a.pass(30_000);
    assertThat(a.out.messages()).allMatch(m -> m instanceof Ping);
  }

  @Test
  void the_recently_dead_are_told_so_that_they_can_refute_but_those_who_left_are_not() {
    a.knows("b", "c");
    a.receive(C, new Dead(1, "b", "c"));
    a.receive(C, new Dead(1, "c", "c"));
    a.pass(2_000);
    assertThat(a.out.messagesTo(B, Dead.class)).contains(new Dead(1, "b", "a"));
    assertThat(a.out.packets).noneMatch(p -> p.to().equals(C));
  }

  /** Its address may have been given to a member of another cluster. */
  @Test
  void a_suspect_or_dead_member_hears_only_what_is_said_about_itself() {
    a.knows("b", "c", "d");
    a.receive(B, new Suspect(1, "c", "b"));
    a.receive(B, new Dead(1, "d", "b"));
    for (int i = 0; i < 20; i++) {
      a.receive(B, alive(1, "m" + i));
      a.receive(B, new IndirectPing(i, D, "d", false, "b", B));
      a.receive(B, new IndirectPing(i, C, "c", false, "b", B));
      a.pass(100);
    }
    assertThat(a.out.messagesTo(C, Suspect.class)).isNotEmpty();
    assertThat(a.out.messagesTo(D, Dead.class)).isNotEmpty();
    assertThat(a.out.packets)
        .filteredOn(p -> p.to().equals(C) || p.to().equals(D))
        .flatExtracting(RecordingOutbox.Packet::parts)
        .allMatch(
            part ->
                part instanceof Ping
                    || part.equals(new Suspect(1, "c", "a"))
                    || part.equals(new Dead(1, "c", "a"))
                    || part.equals(new Dead(1, "d", "a")));
  }

  @Test
  void a_suspect_that_pings_under_its_name_hears_everything() {
    a.knows("b", "c");
    a.receive(B, new Suspect(1, "c", "b"));
    a.receive(B, alive(1, "d"));
    a.out.clear();
    a.receive(C, new Ping(7, "a", "c", null));
    assertThat(a.out.messagesTo(C, Alive.class)).contains(alive(1, "d"));
    a.out.clear();
    a.receive(C, new Ping(8, "a", "another", null));
    assertThat(a.out.messagesTo(C, Message.class)).hasOnlyElementsOfType(Ack.class);
  }

  /** With two of three peers dead, two transmissions would often reach no alive member. */
  @Test
  void the_dead_use_up_no_transmission() {
    a.knows("b", "c", "d");
    a.receive(B, new Dead(1, "c", "b"));
    a.receive(B, new Dead(1, "d", "b"));
    a.receive(B, alive(7, "e"));
    a.passAcking(10_000);
    assertThat(a.out.messagesTo(B, Alive.class)).contains(alive(7, "e"));
  }

  @Test
  void gossip_is_checksummed_for_members_that_understand_it() {
    a.knows("b");
    a.pass(200);
    assertThat(a.out.packets)
        .filteredOn(p -> p.parts().get(0) instanceof Alive)
        .isNotEmpty()
        .allMatch(RecordingOutbox.Packet::checksum);
  }
}
