package io.paceline.spring;

import io.paceline.Paceline;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.internal.wiring.PacelineInternals;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The node's health, independent of the Actuator version. Failed peers are counted in the details
 * and do not change the status.
 *
 * @param status DOWN if the node is stopped, or has lost its name or one of its threads; UNKNOWN if
 *     it has seeds or a key, but no peer is alive; UP otherwise
 */
record NodeHealth<S>(S status, Map<String, Object> details) {
  private static final Duration MAX_WAIT = Duration.ofMillis(250);

  /** Computes the health. The status type is generic because it differs in Spring Boot 3 and 4. */
  static <S> NodeHealth<S> of(PacelineLifecycle lifecycle, S up, S unknown, S down) {
    if (!lifecycle.isRunning()) {
      return new NodeHealth<>(down, Map.of("reason", "the application context is stopped"));
    }
    Paceline paceline = lifecycle.paceline();
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("name", paceline.node());
    Optional<String> failure = PacelineInternals.runtime(paceline).failStop().reason();
    if (failure.isPresent()) {
      details.put("reason", failure.get());
      return new NodeHealth<>(down, details);
    }
    details.put(
        "services",
        paceline.catalog().snapshot().services().stream()
            .filter(view -> !view.service().equals(CatalogReader.MEMBERS))
            .count());
    if (!lifecycle.firstCatalog().isDone()) {
      details.put("notReady", paceline.catalog().snapshot().sourceFreshness().reason());
    }
    if (paceline.gossip().isEmpty()) {
      return new NodeHealth<>(up, details);
    }
    GossipNode node = paceline.gossip().orElseThrow();
    List<Member> members = node.members();
    long alive = members.size();
    details.put("up", alive);
    details.put("suspect", members.stream().filter(Member::suspect).count());
    details.put(
        "failed",
        node.formerMembers().stream().filter(m -> m.status() == MemberStatus.FAILED).count());
    DefaultGossipNode member = PacelineInternals.runtime(paceline).gossipNode();
    addMessages(details, "problems", member.problems());
    addMessages(details, "warnings", member.warnings());
    Optional<String> reason = lifecycle.reasonIfAlone();
    if (reason.isPresent() && alive <= 1) {
      details.put("reason", reason.get());
      return new NodeHealth<>(unknown, details);
    }
    return new NodeHealth<>(up, details);
  }

  /** Adds what {@code paceline status} would show, unless the node is too busy or has stopped. */
  private static void addMessages(
      Map<String, Object> details, String key, CompletableFuture<List<String>> pending) {
    List<String> messages =
        SharedThreads.completeAfter(MAX_WAIT, pending, List.of())
            .exceptionally(_ -> List.of())
            .join();
    if (!messages.isEmpty()) {
      details.put(key, messages);
    }
  }
}
