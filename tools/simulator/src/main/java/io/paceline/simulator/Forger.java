package io.paceline.simulator;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SerfMessage.QueryMessage;
import io.paceline.gossip.internal.wire.PacketCodec;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.StreamCodec;
import io.paceline.gossip.internal.wire.WireFormatException;
import io.paceline.gossip.internal.wire.WireOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A malicious member that holds the gossip key. It records all traffic, alters {@link ForgedFields
 * fields}, and sends the results to any member from spoofed addresses. It also alters its own
 * engine's messages. Requires {@link SimulationOptions.WireMode#RECORDS}. Not thread-safe.
 */
public final class Forger {
  private static final int RECORDINGS_PER_KIND = 16;
  private static final int CATALOG_MESSAGE = 0xc0;

  private record Recording(PeerAddress from, Message message) {}

  private final Simulation simulation;
  private final VirtualNode node;
  private final SeededRandom random;
  private final ForgedFields fields;
  private final PacketCodec packets = new PacketCodec(WireOptions.plain());
  private final StreamCodec streams = new StreamCodec(WireOptions.plain());
  private final Map<String, List<Recording>> recordings = new TreeMap<>();
  private long activeUntilNanos;

  Forger(Simulation simulation, VirtualNode node, SeededRandom random) {
    this.simulation = simulation;
    this.node = node;
    this.random = random;
    this.fields = new ForgedFields(simulation, random);
  }

  /**
   * Schedules the given number of forged messages at random times over the next {@code duration}.
   */
  public void attack(int forgeries, Duration duration) {
    activeUntilNanos = simulation.nowNanos() + duration.toNanos();
    for (int i = 0; i < forgeries; i++) {
      simulation.after(random.nextLong(duration.toNanos()), this::forge);
    }
  }

  /**
   * Sends {@code target} forged reports that {@code member} has crashed, impersonating each of the
   * other members.
   */
  public void reportCrash(VirtualNode member, VirtualNode target) {
    long incarnation = member.localMember().incarnation();
    for (VirtualNode watcher : simulation.nodes()) {
      send(
          watcher.address(), target, new Suspect(incarnation, member.name(), watcher.name(), true));
    }
  }

  /**
   * Sends {@code target} a query as a Serf agent would, which asks for acks through relays. No
   * Paceline member sends one, so the forger would otherwise never record a relay message.
   */
  public void sendSerfQuery(VirtualNode target) {
    QueryMessage query =
        new QueryMessage(
            /* lTime= */ 1,
            /* id= */ 1,
            node.address(),
            node.name(),
            /* filters= */ List.of(),
            QueryMessage.FLAG_ACK,
            /* relayFactor= */ 1,
            Duration.ofSeconds(5).toNanos(),
            "load",
            Bytes.EMPTY);
    send(node.address(), target, new UserMessage(SerfCodec.encode(query)));
  }

  boolean is(VirtualNode other) {
    return other == node;
  }

  /** Returns the message kinds that the forger has recorded and can therefore forge. */
  public Set<String> kinds() {
    return Set.copyOf(recordings.keySet());
  }

  Message intercept(VirtualNode sender, Message message) {
    List<Recording> ofKind = recordings.computeIfAbsent(kind(message), kind -> new ArrayList<>());
    ofKind.add(new Recording(sender.address(), message));
    if (ofKind.size() > RECORDINGS_PER_KIND) {
      ofKind.remove(random.nextInt(RECORDINGS_PER_KIND));
    }
    boolean forges =
        sender == node && simulation.nowNanos() < activeUntilNanos && random.happens(0.3);
    return forges && !checksOwnName(message) ? falsify(message).orElse(message) : message;
  }

  /**
   * Returns whether the message is a ping that checks for a name conflict. These pings are never
   * altered, because the resulting ack could make the forger shut itself down.
   */
  private boolean checksOwnName(Message message) {
    return message instanceof Ping ping && node.name().equals(ping.node());
  }

  private static String kind(Message message) {
    if (message instanceof UserMessage user && user.body().size() > 2) {
      return user.body().at(0) == CATALOG_MESSAGE
          ? "catalog " + user.body().at(2)
          : "serf " + user.body().at(0);
    }
    return message.type().name();
  }

  /**
   * Picks a recorded message and sends independently corrupted copies of it to one or more members.
   */
  private void forge() {
    Recording recording = pick(pick(List.copyOf(recordings.values())));
    do {
      VirtualNode target = pick(simulation.nodes());
      PeerAddress from = random.nextBoolean() ? recording.from : pick(simulation.nodes()).address();
      falsify(recording.message).ifPresent(forged -> send(from, target, forged));
    } while (random.nextBoolean());
  }

  private void send(PeerAddress from, VirtualNode target, Message forged) {
    simulation.note("forged from " + from + " to " + target + ": " + forged);
    target.whenAwake(
        () -> {
          if (forged instanceof PushPull) {
            target.process().onOneWayStream(forged);
          } else {
            target.process().onPacket(from, List.of(forged));
          }
        });
  }

  /**
   * Returns the forged message as its receiver would decode it, or empty if the codec rejects it.
   */
  private Optional<Message> falsify(Message message) {
    try {
      Message forged = fields.falsify(message);
      return forged instanceof PushPull
          ? Optional.ofNullable(
              streams.decoder(true, skipped -> {}).feed(streams.encode(forged, true)))
          : packets.decode(packets.encode(List.of(forged), false), skipped -> {}).stream()
              .findFirst();
    } catch (WireFormatException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
