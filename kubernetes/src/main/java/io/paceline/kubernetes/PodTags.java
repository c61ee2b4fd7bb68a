package io.paceline.kubernetes;

import io.paceline.common.concurrent.Futures;
import io.paceline.gossip.embedded.DefaultGossipNode;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member's tags that tell the cluster which nodes this agent serves, and which services may
 * lack some of their pods. Not thread-safe.
 */
final class PodTags {
  private static final Logger log = LoggerFactory.getLogger(PodTags.class);

  private final DefaultGossipNode member;
  private String servedTag = "";
  private Set<String> incomplete = Set.of();

  PodTags(DefaultGossipNode member) {
    this.member = member;
  }

  /**
   * Sets the tags if they have changed. They name as many of the incomplete services as fit.
   *
   * @param newServedTag the value of {@link NodeAgents#TAG}
   */
  void set(String newServedTag, Set<String> newIncomplete) {
    if (newServedTag.equals(servedTag) && newIncomplete.equals(incomplete)) {
      return;
    }
    servedTag = newServedTag;
    incomplete = newIncomplete;
    NavigableSet<String> named = new TreeSet<>(incomplete);
    Set<String> omitted = new TreeSet<>();
    while (true) {
      try {
        Futures.logFailure(member.setIncompleteServices("kubernetes", Set.copyOf(named)));
        Futures.logFailure(member.setReservedTag(NodeAgents.TAG, servedTag));
        break;
      } catch (IllegalArgumentException tooMany) {
        if (named.isEmpty()) {
          log.error("no agent can stand in for this one: {}", tooMany.getMessage());
          break;
        }
        omitted.add(named.pollLast());
      }
    }
    if (!omitted.isEmpty()) {
      log.error(
          "could not tell the cluster that pods of {} may be missing: the member's tags are full",
          omitted);
    }
  }
}
