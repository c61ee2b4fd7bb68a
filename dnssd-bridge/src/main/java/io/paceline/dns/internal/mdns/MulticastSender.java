package io.paceline.dns.internal.mdns;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Sends a zone's records, subject to the rate limits in RFC 6762 section 6. Not thread-safe. */
final class MulticastSender {
  private static final int MULTICAST_INTERVAL_MILLIS = 1_000;

  /**
   * Limits how much traffic an attacker can reflect by spoofing a source address. Not required by
   * the RFC.
   */
  static final int MAX_UNICASTS_PER_SECOND = 1_000;

  private final MdnsOutbox outbox;
  private final RateWindow unicasts = new RateWindow(MAX_UNICASTS_PER_SECOND, 1_000);

  // Both maps are bounded because they only hold records that are in the zone.
  private final Map<RecordGroup, Long> due = new LinkedHashMap<>();
  private final Map<RecordGroup, Long> lastMulticast = new HashMap<>();
  private LinkZone zone = LinkZone.EMPTY;

  MulticastSender(MdnsOutbox outbox) {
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

  /** Multicasts an answer, unless it was already multicast within the last second. */
  void answer(long now, RecordGroup group) {
    if (!wasMulticast(now, group, MULTICAST_INTERVAL_MILLIS)) {
      due.put(group, now);
    }
  }

  /** Multicasts the records as soon as the rate limit allows. */
  void announce(long now, RecordGroup group) {
    due.merge(group, earliest(now, group, MULTICAST_INTERVAL_MILLIS), Math::min);
  }

  /**
   * Multicasts the answer to a probe. Probe answers may be sent more frequently than other answers.
   */
  void defend(long now, RecordGroup group) {
    due.merge(group, earliest(now, group, Claim.PROBE_INTERVAL_MILLIS), Math::min);
  }

  /** Marks the records as just multicast, whether by this responder or another (section 7.4). */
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

  /** Sends all records that are due, aggregated into shared packets (section 6.4). */
  void onDeadline(long now) {
    List<RecordGroup> answers =
        due.entrySet().stream().filter(e -> e.getValue() <= now).map(Map.Entry::getKey).toList();
    send(answers, group -> !wasMulticast(now, group, MULTICAST_INTERVAL_MILLIS), outbox::multicast)
        .forEach(group -> onMulticast(now, group));
  }

  void unicast(long now, PacketSource to, List<RecordGroup> answers) {
    send(answers, _ -> true, packet -> sendLimited(now, to, packet));
  }

  /** Responds to a conventional resolver, which expects NODATA instead of an NSEC record. */
  void legacy(long now, PacketSource to, MdnsMessage query, Collection<RecordGroup> answers) {
    List<RecordGroup> positive = answers.stream().filter(g -> !isNegative(g)).toList();
    Set<RecordGroup> additional = zone.additional(positive);
    additional.removeIf(MulticastSender::isNegative);
    PacketWriter.legacy(query, positive, additional, outbox.maxPacketBytes())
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

  /**
   * Sends answers and returns the records that were sent. Each answer goes in the same packet as
   * its additional records, because simple clients ignore a PTR record that arrives alone.
   */
  private List<RecordGroup> send(
      List<RecordGroup> answers, Predicate<RecordGroup> mayAdd, Consumer<byte[]> destination) {
    List<RecordGroup> sent = new ArrayList<>(answers);
    for (List<RecordGroup> rest = answers; !rest.isEmpty(); ) {
      int count = 1;
      while (count < rest.size() && fitsOnePacket(rest.subList(0, count + 1), mayAdd)) {
        count++;
      }
      List<RecordGroup> batch = rest.subList(0, count);
      rest = rest.subList(count, rest.size());
      List<PacketWriter> packets =
          PacketWriter.split(PacketWriter.Kind.RESPONSE, batch, outbox.maxPacketBytes());
      for (RecordGroup group : additional(batch, mayAdd)) {
        if (packets.getLast().add(Section.ADDITIONAL, group.records())) {
          sent.add(group);
        }
      }
      packets.forEach(packet -> destination.accept(packet.toBytes()));
    }
    return sent;
  }

  private boolean fitsOnePacket(List<RecordGroup> answers, Predicate<RecordGroup> mayAdd) {
    PacketWriter packet = new PacketWriter(PacketWriter.Kind.RESPONSE, outbox.maxPacketBytes());
    return answers.stream().allMatch(group -> packet.add(Section.ANSWER, group.records()))
        && additional(answers, mayAdd).stream()
            .allMatch(group -> packet.add(Section.ADDITIONAL, group.records()));
  }

  private List<RecordGroup> additional(List<RecordGroup> answers, Predicate<RecordGroup> mayAdd) {
    return zone.additional(answers).stream().filter(mayAdd).toList();
  }
}
