package io.paceline.gossip.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.engine.EngineEvent.MessagesReceived;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how long the first message to a member waits for more. */
final class MessageLingerTest {
  private static final long LINGER = DirectMessages.LINGER.toNanos();
  private static final Duration NEAR = Duration.ofMillis(4);
  private static final Duration DISTANT = Duration.ofMillis(10);

  /** The first batch that arrives, and how long it had waited at its sender. */
  private record Batch(int messages, long waitedNanos) {}

  @Test
  void a_message_to_a_near_member_does_not_wait() {
    assertThat(firstBatch(NEAR, 300)).isEqualTo(new Batch(1, 0));
  }

  @Test
  void a_single_message_to_a_distant_member_waits_once() {
    assertThat(firstBatch(DISTANT, 1)).isEqualTo(new Batch(1, LINGER));
  }

  @Test
  void a_burst_to_a_distant_member_travels_as_one_batch() {
    assertThat(firstBatch(DISTANT, 25)).isEqualTo(new Batch(25, 4 * LINGER));
  }

  @Test
  void a_burst_that_does_not_end_waits_only_up_to_the_limit() {
    assertThat(firstBatch(DISTANT, Long.MAX_VALUE).waitedNanos())
        .isEqualTo(DirectMessages.MAX_LINGERS * LINGER);
  }

  /** Sends ten messages in each lingering period, over a network with the given one-way delay. */
  private static Batch firstBatch(Duration delay, long messages) {
    EngineNet net = new EngineNet(delay);
    EngineNet.Node a = net.start("a");
    EngineNet.Node b = net.start("b", "a");
    net.run(10);
    b.emitted.clear();
    var tokens = LongStream.range(0, messages).iterator();
    long firstSentNanos = net.nowNanos() + LINGER / 10;
    net.every(
        LINGER / 10,
        () -> {
          if (tokens.hasNext()) {
            a.command(new Command.Send(tokens.next(), "b", Bytes.EMPTY));
          }
        });

    net.until(() -> !b.emitted.isEmpty(), 1);

    int size = ((MessagesReceived) b.emitted.get(0)).payloads().size();
    return new Batch(size, net.nowNanos() - firstSentNanos - delay.toNanos());
  }
}
