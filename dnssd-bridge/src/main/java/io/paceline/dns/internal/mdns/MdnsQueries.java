package io.paceline.dns.internal.mdns;

import static java.util.Objects.requireNonNull;

import io.paceline.dns.internal.mdns.MdnsMessage.Question;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.xbill.DNS.Name;

/**
 * Decides which records answer a query, when they are sent, and whether they are sent by unicast
 * (RFC 6762 sections 5.4 to 7.2). Not thread-safe.
 */
final class MdnsQueries {
  /**
   * The maximum number of queriers that can be waiting for a delayed response. Any others are
   * answered immediately.
   */
  static final int MAX_DELAYED_RESPONSES = 32;

  private static final int SHARED_DELAY_MILLIS = 20;
  private static final int TRUNCATED_DELAY_MILLIS = 400;
  private static final int JITTER_MILLIS = 100;

  /**
   * The pending answers for a querier. Each map value indicates whether the answer may be sent by
   * unicast.
   */
  private record Delayed(Map<RecordGroup, Boolean> answers, long deadline) {}

  private final MulticastSender sender;
  private final RandomGenerator random;
  private final Map<PacketSource, Delayed> delayed = new LinkedHashMap<>();
  private long sharedDeadline;

  MdnsQueries(MulticastSender sender, RandomGenerator random) {
    this.sender = sender;
    this.random = random;
  }

  void onQuery(long now, PacketSource from, MdnsMessage query) {
    Map<RecordGroup, Boolean> answers = answers(from, query);
    if (from.isLegacy()) {
      if (from.isInSubnet() && !answers.isEmpty()) {
        sender.legacy(now, from, query, answers.keySet());
      }
      return;
    }
    defend(now, from, query.proposals().keySet(), answers);

    Set<LinkRecord> known = query.knownAnswers();
    answers.keySet().removeIf(group -> known.containsAll(group.records()));
    boolean truncated = query.has(MdnsMessage.TRUNCATED);
    boolean unique = answers.keySet().stream().allMatch(group -> group.first().isUnique());
    if (unique && !truncated && query.questions().size() == 1) {
      respond(now, from, answers);
    } else {
      delay(now, from, answers, known, truncated);
    }
  }

  private Map<RecordGroup, Boolean> answers(PacketSource from, MdnsMessage query) {
    Map<RecordGroup, Boolean> answers = new LinkedHashMap<>();
    for (Question question : new LinkedHashSet<>(query.questions())) {
      if (question.isForInternet()) {
        // Section 11: a host in another subnet would ignore a unicast response.
        boolean unicast = (question.prefersUnicast() || from.direct()) && from.isInSubnet();
        for (RecordGroup group : sender.zone().answers(question.name(), question.type())) {
          answers.merge(group, unicast, Boolean::logicalAnd);
        }
      }
    }
    return answers;
  }

  /** Removes the answers to probes from a response and sends them immediately. */
  private void defend(
      long now, PacketSource from, Set<Name> probed, Map<RecordGroup, Boolean> answers) {
    List<RecordGroup> unicast = new ArrayList<>();
    for (RecordGroup group : List.copyOf(answers.keySet())) {
      if (group.first().isUnique() && probed.contains(group.first().name())) {
        // Multicast even if unicast was requested, because unicast reaches only one responder per
        // host (section 15.1).
        sender.defend(now, group);
        if (requireNonNull(answers.remove(group))) {
          unicast.add(group);
        }
      }
    }
    sender.unicast(now, from, unicast);
  }

  /**
   * Schedules a delayed response. Known answers also suppress pending answers to the querier's
   * earlier packets (section 7.2).
   */
  private void delay(
      long now,
      PacketSource from,
      Map<RecordGroup, Boolean> answers,
      Set<LinkRecord> known,
      boolean truncated) {
    Delayed earlier = delayed.remove(from);
    if (earlier != null) {
      earlier.answers.keySet().removeIf(group -> known.containsAll(group.records()));
      earlier.answers.forEach((group, qu) -> answers.merge(group, qu, Boolean::logicalAnd));
    }
    if (answers.isEmpty() || delayed.size() == MAX_DELAYED_RESPONSES) {
      respond(now, from, answers);
    } else if (truncated) {
      delayed.put(from, new Delayed(answers, jittered(now + TRUNCATED_DELAY_MILLIS)));
    } else {
      delayed.put(from, new Delayed(answers, earlier != null ? earlier.deadline : aggregated(now)));
    }
  }

  /**
   * Returns the deadline for a delayed response. Queries that arrive close together share a
   * deadline so that their responses are aggregated (section 6.4).
   */
  private long aggregated(long now) {
    if (sharedDeadline < now + SHARED_DELAY_MILLIS) {
      sharedDeadline = jittered(now + SHARED_DELAY_MILLIS);
    }
    return sharedDeadline;
  }

  private long jittered(long time) {
    return time + random.nextInt(JITTER_MILLIS + 1);
  }

  /** Drops the delayed answers that are no longer valid. */
  void onZone(LinkZone zone) {
    delayed.values().forEach(each -> each.answers.keySet().removeIf(g -> !zone.contains(g)));
  }

  long nextDeadline() {
    return delayed.values().stream().mapToLong(Delayed::deadline).min().orElse(MdnsResponder.NEVER);
  }

  void onDeadline(long now) {
    delayed.forEach(
        (from, each) -> {
          if (each.deadline <= now) {
            respond(now, from, each.answers);
          }
        });
    delayed.values().removeIf(each -> each.deadline <= now);
  }

  /**
   * Sends answers. Unicast is only used for records that were multicast within the last quarter of
   * their TTL, so that all caches stay fresh (section 5.4).
   */
  private void respond(long now, PacketSource to, Map<RecordGroup, Boolean> answers) {
    List<RecordGroup> unicast = new ArrayList<>();
    answers.forEach(
        (group, acceptsUnicast) -> {
          long quarterTtlMillis = group.first().ttlSeconds() * 1_000L / 4;
          if (acceptsUnicast && sender.wasMulticast(now, group, quarterTtlMillis)) {
            unicast.add(group);
          } else {
            sender.answer(now, group);
          }
        });
    sender.unicast(now, to, unicast);
  }
}
