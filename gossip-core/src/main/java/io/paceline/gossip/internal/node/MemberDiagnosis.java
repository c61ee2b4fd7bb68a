package io.paceline.gossip.internal.node;

import io.paceline.gossip.internal.swim.SuspicionEvent;
import io.paceline.gossip.internal.swim.SuspicionEvent.Kind;
import java.util.List;

/** Explains a member's suspicion history for the log, the status page and {@code paceline why}. */
public final class MemberDiagnosis {
  private MemberDiagnosis() {}

  /**
   * Returns what last happened to the member and the likely cause, as a sentence without a final
   * period.
   *
   * @param observer the member that recorded the history
   * @param history the member's suspicion events, oldest first
   */
  public static String conclusion(String observer, String member, List<SuspicionEvent> history) {
    if (history.isEmpty()) {
      return "no suspicion of " + member + " is known";
    }
    List<SuspicionEvent> episode = lastEpisode(history);
    return member
        + " "
        + switch (outcome(episode)) {
          case LEFT -> "left: it was stopped on purpose, or marked with force-leave";
          case DECLARED_DEAD -> "failed: " + cause(observer, history);
          case CRASHED -> "has crashed: " + cause(observer, history);
          case REJOINED ->
              has(episode, Kind.DECLARED_DEAD) && !has(episode, Kind.LEFT)
                  ? "was declared dead, but is back: it was restarted or paused, or lost its"
                      + " network for a while"
                  : "has rejoined after leaving";
          case REFUTED ->
              episode.stream().anyMatch(MemberDiagnosis::isOwnEarlierLeave)
                  ? "has rejoined after leaving"
                  : "was suspected, but is alive: it responded late, because of load or packet"
                      + " loss, or it was restarted";
          case SUSPECTED, CONFIRMED -> "is suspected, and is declared dead unless it responds soon";
          case PROBE_FAILED -> "missed a probe, but is not suspected";
        };
  }

  /**
   * Describes the likely cause of the member's last failure, as a phrase to embed in a longer
   * message.
   *
   * @param observer the member that recorded the history
   */
  public static String cause(String observer, List<SuspicionEvent> history) {
    List<SuspicionEvent> episode = lastEpisode(history);
    if (has(episode, Kind.CRASHED)) {
      return "its process has ended";
    }
    List<String> witnesses =
        episode.stream()
            .filter(event -> event.kind() != Kind.REJOINED && event.kind() != Kind.REFUTED)
            .flatMap(event -> event.by().stream())
            .distinct()
            .toList();
    // A confirmation by nacks names no witness.
    if (witnesses.size() > 1 || has(episode, Kind.CONFIRMED)) {
      return (witnesses.size() > 1 ? Integer.toString(witnesses.size()) : "several")
          + " members could not reach it, so its process or host has stopped, or its network is down";
    }
    if (episode.stream().anyMatch(MemberDiagnosis::helpersWereSilent)) {
      return ("%s could not reach it, nor the members that it asked for help, so either they have"
              + " all stopped, or the network of %1$s is down")
          .formatted(observer);
    }
    return witnesses.isEmpty()
        ? observer + " has no record of the reason; ask another member"
        : witnesses.getFirst()
            + " could not reach it, so its process or host has stopped, or the network between the two is down";
  }

  /**
   * Returns whether the local member received the leave message of its previous process. It has to
   * refute that message after an ordinary restart (rule M9).
   */
  private static boolean isOwnEarlierLeave(SuspicionEvent event) {
    return event.kind() == Kind.SUSPECTED
        && event.detail().orElse("").equals(SuspicionEvent.LEFT_DETAIL);
  }

  /**
   * Returns whether an indirect probe received no nacks. Helpers send a nack when they cannot reach
   * the target, so silence suggests that the helpers themselves were unreachable.
   */
  private static boolean helpersWereSilent(SuspicionEvent event) {
    return event.detail().orElse("").matches(".*nacks 0 of [1-9].*");
  }

  /**
   * Returns the most recent suspicion episode, meaning the events since the member last recovered.
   * If the latest event is itself a recovery, returns the episode that it ended.
   */
  private static List<SuspicionEvent> lastEpisode(List<SuspicionEvent> history) {
    int start = Math.max(0, history.size() - 1);
    while (start > 0 && !showsItAlive(history.get(start - 1))) {
      start--;
    }
    return history.subList(start, history.size());
  }

  private static boolean showsItAlive(SuspicionEvent event) {
    return event.kind() == Kind.REJOINED || event.kind() == Kind.REFUTED;
  }

  /**
   * Returns how an episode ended. Other events take precedence over probe failures, because an
   * in-flight probe may fail after the member has been declared dead.
   */
  private static Kind outcome(List<SuspicionEvent> episode) {
    return episode.stream()
        .map(SuspicionEvent::kind)
        .filter(kind -> kind != Kind.PROBE_FAILED)
        .reduce(
            (earlier, later) ->
                earlier == Kind.CRASHED && later == Kind.CONFIRMED ? earlier : later)
        .orElse(Kind.PROBE_FAILED);
  }

  private static boolean has(List<SuspicionEvent> episode, Kind kind) {
    return episode.stream().anyMatch(event -> event.kind() == kind);
  }
}
