package io.paceline.dns.mdns;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Sends the records of a zone, within the rate limits of RFC 6762 section 6. Not thread-safe. */
final class Responses {
  private static final int MULTICAST_INTERVAL_MILLIS = 1_000;

  /** The RFC has no such limit. It bounds the traffic that a forged source address can cause. */
  static final int UNICASTS_PER_SECOND_MAX = 1_000;

  private final MdnsOutbox outbox;
  private final RateWindow unicasts = new RateWindow(UNICASTS_PER_SECOND_MAX, 1_000);

  // The keys of both maps are in the zone, which limits their size.
  private final Map<RecordGroup, Long> due = new LinkedHashMap<>();
  private final Map<RecordGroup, Long> lastMulticast = new HashMap<>();
  private LinkZone zone = LinkZone.EMPTY;

  Responses(MdnsOutbox outbox) {
    this.outbox = outbox;
  }

  LinkZone zone() {
    return zone;
  }

  void onZone(LinkZone next) {
    zone = next;
    due.keySet().removeIf(group -> !next.contains(group));
    lastMulticast.keySet().removeIf(group -> !next.contains(group));
  }

  /** Multicasts an answer, unless the link has had it within the last second. */
  void answer(long now, RecordGroup group) {
    if (!wasMulticast(now, group, MULTICAST_INTERVAL_MILLIS)) {
      due.put(group, now);
    }
  }

  /** Multicasts as soon as the rate limit allows. */
  void announce(long now, RecordGroup group) {
    due.merge(group, earliest(now, group, MULTICAST_INTERVAL_MILLIS), Math::min);
  }

  /** Multicasts the answer to a probe, for which the rate limit is shorter. */
  void defend(long now, RecordGroup group) {
    due.merge(group, earliest(now, group, Claim.PROBE_INTERVAL_MILLIS), Math::min);
  }

  /** This responder or another one has multicast the records (section 7.4). */
  void onMulticast(long now, RecordGroup group) {
    lastMulticast.put(group, now);
    due.remove(group);
  }

  boolean wasMulticast(long now, RecordGroup group, long withinMillis) {
    return earliest(now, group, withinMillis) > now;
  }

  private long earliest(long now, RecordGroup group, long intervalMillis) {
    Long last = lastMulticast.get(group);
    return last == null ? now : Math.max(now, last + intervalMillis);
  }

  long nextDeadline() {
    return due.isEmpty() ? MdnsResponder.NEVER : Collections.min(due.values());
  }

  /** Sends everything that is due, in as few packets as possible (section 6.4). */
  void onDeadline(long now) {
    List<RecordGroup> answers =
        due.entrySet().stream().filter(e -> e.getValue() <= now).map(Map.Entry::getKey).toList();
    Set<RecordGroup> additional = zone.additional(answers);
    additional.removeIf(group -> wasMulticast(now, group, MULTICAST_INTERVAL_MILLIS));
    send(answers, additional, outbox::multicast).forEach(group -> onMulticast(now, group));
  }

  void unicast(long now, PacketSource to, List<RecordGroup> answers) {
    send(answers, zone.additional(answers), packet -> sendLimited(now, to, packet));
  }

  /** A conventional resolver expects NODATA instead of an NSEC record. */
  void legacy(long now, PacketSource to, MdnsMessage query, Collection<RecordGroup> answers) {
    List<RecordGroup> positive = answers.stream().filter(g -> !isNegative(g)).toList();
    Set<RecordGroup> additional = zone.additional(positive);
    additional.removeIf(Responses::isNegative);
    PacketWriter.legacy(query, positive, additional, outbox.packetBytesMax())
        .ifPresent(packet -> sendLimited(now, to, packet));
  }

  private static boolean isNegative(RecordGroup group) {
    return group.first().type() == Type.NSEC;
  }

  private void sendLimited(long now, PacketSource to, byte[] packet) {
    if (!unicasts.isFull(now)) {
      unicasts.add(now);
      outbox.unicast(to, packet);
    }
  }

  /** Returns what was sent: the answers, and the additional records that fit the last packet. */
  private List<RecordGroup> send(
      List<RecordGroup> answers, Set<RecordGroup> additional, Consumer<byte[]> destination) {
    List<PacketWriter> packets =
        PacketWriter.split(PacketWriter.Kind.RESPONSE, answers, outbox.packetBytesMax());
    List<RecordGroup> sent = new ArrayList<>(answers);
    for (RecordGroup group : additional) {
      if (packets.get(packets.size() - 1).add(Section.ADDITIONAL, group.records())) {
        sent.add(group);
      }
    }
    packets.forEach(packet -> destination.accept(packet.toBytes()));
    return sent;
  }
}
