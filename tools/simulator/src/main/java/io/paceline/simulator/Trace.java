package io.paceline.simulator;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.ErrorMessage;
import io.paceline.gossip.internal.message.Message.IndirectPing;
import io.paceline.gossip.internal.message.Message.Nack;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.message.PushPullNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records a run as a rolling 64-bit hash and, if there is a listener, as lines of text. Equal
 * hashes indicate that two runs had identical events, timing and message contents. Not thread-safe.
 */
final class Trace {
  private static final long PRIME = 0x9e3779b97f4a7c15L;

  private final @Nullable Consumer<String> lines;
  private long hash = PRIME;

  Trace(@Nullable Consumer<String> lines) {
    this.lines = lines;
  }

  long hash() {
    return hash;
  }

  /** Records the arrival of a packet or stream message. */
  void arrival(long atNanos, VirtualNode from, VirtualNode to, String how, List<Message> parts) {
    mix(atNanos);
    mix((long) from.index() << 32 | to.index());
    for (Message part : parts) {
      mix(hash(part));
    }
    if (lines != null) {
      line(atNanos, to.name() + " <- " + from.name() + " " + how + " " + parts);
    }
  }

  /** Records that a node's timer fired. */
  void timer(long atNanos, VirtualNode node) {
    mix(atNanos);
    mix(node.index());
  }

  /** Records any other event as free text. */
  void note(long atNanos, String text) {
    mix(atNanos);
    mix(text.hashCode());
    line(atNanos, text);
  }

  /**
   * Logs an engine's output. The output is printed but not hashed, because the inputs determine it.
   */
  void log(long atNanos, VirtualNode node, Object text) {
    if (lines != null) {
      line(atNanos, node.name() + " " + text);
    }
  }

  /** Records a change to a node's catalog. Like {@link #log}, it does not affect the hash. */
  void catalogChanged(
      long atNanos, VirtualNode node, CatalogSnapshot before, CatalogSnapshot after) {
    if (lines != null) {
      List<String> gone = entries(before);
      gone.removeAll(entries(after));
      List<String> come = entries(after);
      come.removeAll(entries(before));
      log(
          atNanos,
          node,
          "Catalog[version=" + after.version() + ", gone=" + gone + ", come=" + come + "]");
    }
  }

  /** Formats a virtual time in seconds. */
  static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.6f s", nanos / 1e9);
  }

  private void line(long atNanos, String text) {
    if (lines != null) {
      lines.accept(String.format(Locale.ROOT, "%14.9f %s", atNanos / 1e9, text));
    }
  }

  private void mix(long value) {
    hash = Long.rotateLeft(hash ^ value, 29) * PRIME;
  }

  private static List<String> entries(CatalogSnapshot snapshot) {
    List<String> entries = new ArrayList<>();
    for (ServiceView view : snapshot.services()) {
      for (ServiceEntry entry : view.entries()) {
        entries.add(
            entry.node().name()
                + "/"
                + entry.instance().id()
                + ":"
                + entry.instance().port()
                + (entry.isSuspect() ? " suspect" : ""));
      }
    }
    return entries;
  }

  /**
   * Returns a 64-bit message hash that is stable across JVMs, unlike the hash code of a record that
   * contains an enum. Addresses are omitted because the names determine them.
   */
  private static long hash(Message message) {
    return SeededRandom.mix(31L * message.type().code() + content(message));
  }

  private static long content(Message message) {
    return switch (message.type()) {
      case PING -> content((Ping) message);
      case INDIRECT_PING -> content((IndirectPing) message);
      case ACK -> content((Ack) message);
      case SUSPECT -> content((Suspect) message);
      case ALIVE -> content((Alive) message);
      case DEAD -> content((Dead) message);
      case PUSH_PULL -> content((PushPull) message);
      case USER -> ((UserMessage) message).body().hashCode();
      case NACK -> ((Nack) message).seqNo();
      case ERROR -> ((ErrorMessage) message).error().hashCode();
    };
  }

  private static long content(Ping ping) {
    return digestChecksum(ping.seqNo(), ping.node().hashCode());
  }

  private static long content(IndirectPing ping) {
    return digestChecksum(ping.seqNo(), ping.node().hashCode());
  }

  private static long content(Ack ack) {
    return digestChecksum(ack.seqNo(), ack.payload().hashCode());
  }

  private static long content(Suspect suspect) {
    return digestChecksum(
        digestChecksum(suspect.incarnation(), suspect.node().hashCode()),
        suspect.from().hashCode());
  }

  private static long content(Alive alive) {
    return digestChecksum(
        digestChecksum(alive.incarnation(), alive.node().hashCode()), alive.meta().hashCode());
  }

  private static long content(Dead dead) {
    return digestChecksum(
        digestChecksum(dead.incarnation(), dead.node().hashCode()), dead.from().hashCode());
  }

  private static long content(PushPull pushPull) {
    long hash = pushPull.userState().hashCode();
    for (PushPullNode node : pushPull.nodes()) {
      hash =
          digestChecksum(
              digestChecksum(hash, node.name().hashCode()),
              node.incarnation() * 4 + node.state().code());
    }
    return hash;
  }

  private static long digestChecksum(long hash, long value) {
    return hash * 0x100000001b3L + value;
  }
}
