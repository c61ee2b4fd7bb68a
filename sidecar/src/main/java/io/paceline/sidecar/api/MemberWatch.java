package io.paceline.sidecar.api;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Remembers since when members have been suspect or failed, and which peers of the agent's previous
 * run it has not found again. It holds no more names than the member list and the saved peers.
 * Thread-safe.
 */
final class MemberWatch {
  /** A missing peer may have left while the agent was down, so the note does not last. */
  static final Duration NOTE_DURATION = Duration.ofMinutes(10);

  private static final int MAX_NAMES = 32;

  /** A member that is {@code suspect} or has {@code failed}, as JSON. */
  record Trouble(String node, String status, String since) {}

  private final InstantSource clock;
  private final Instant started;

  // Guarded by this.
  private final Map<String, Trouble> troubles = new TreeMap<>();
  private final Set<String> notFound;

  MemberWatch(Collection<String> savedPeers, InstantSource clock) {
    this.clock = clock;
    this.started = clock.instant();
    this.notFound = new TreeSet<>(savedPeers);
  }

  static MemberWatch watch(DefaultGossipNode node) {
    MemberWatch watch = new MemberWatch(node.savedPeers(), InstantSource.system());
    node.onSerfMembership(watch::onEvent);
    return watch;
  }

  synchronized void onEvent(SerfMemberEvent event) {
    Member member = event.member();
    String name = member.name();
    notFound.remove(name);
    boolean hasFailed = member.status() == MemberStatus.FAILED;
    boolean isSuspect = member.status().isUp() && member.suspect();
    if (event instanceof SerfMemberEvent.Reaped || !(hasFailed || isSuspect)) {
      troubles.remove(name);
      return;
    }
    Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    troubles.merge(
        name,
        new Trouble(name, hasFailed ? "failed" : "suspect", now.toString()),
        (earlier, latest) -> earlier.status().equals(latest.status()) ? earlier : latest);
  }

  synchronized List<Trouble> troubles() {
    return List.copyOf(troubles.values());
  }

  /** Returns a note on the saved peers that are missing, if the agent has started recently. */
  synchronized Optional<String> note() {
    if (notFound.isEmpty() || !clock.instant().isBefore(started.plus(NOTE_DURATION))) {
      return Optional.empty();
    }
    String names = String.join(", ", notFound.stream().limit(MAX_NAMES).toList());
    int more = notFound.size() - MAX_NAMES;
    return Optional.of(
        ("since its restart, this agent has not found %s again; it cannot tell what became of"
                + " a peer that failed or left before then, so ask an agent that has run for longer")
            .formatted(more > 0 ? names + " and " + more + " more" : names));
  }
}
