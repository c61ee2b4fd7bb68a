package io.paceline.kubernetes;

import io.paceline.common.internal.concurrent.Futures;
import io.paceline.gossip.internal.embedded.DefaultGossipNode;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the member tags that advertise which nodes this agent serves and which services may be
 * missing pods. Not thread-safe.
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
   * Updates the tags if they have changed. The list of incomplete services is truncated if it does
   * not fit.
   *
   * @param newServedTag the value of {@link NodeAgents#TAG}
   */
  void set(String newServedTag, Set<String> newIncomplete) {
    if (newServedTag.equals(servedTag) && newIncomplete.equals(incomplete)) {
      return;
    }
    servedTag = newServedTag;
    incomplete = newIncomplete;
    Futures.logFailure(member.setIncompleteServices("kubernetes", incomplete));
    try {
      Futures.logFailure(member.setReservedTag(NodeAgents.TAG, servedTag));
    } catch (IllegalArgumentException e) {
      log.error("no agent can stand in for this one: {}", e.getMessage());
    }
  }
}
