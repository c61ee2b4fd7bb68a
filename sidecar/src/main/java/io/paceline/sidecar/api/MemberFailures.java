package io.paceline.sidecar.api;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.MemberDiagnosis;
import io.paceline.http.internal.blocking.RequestPool;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Finds out why members have failed. */
final class MemberFailures {
  /** Limits the load, because each diagnosis runs on the gossip thread. */
  private static final int MAX_CAUSES = 32;

  private MemberFailures() {}

  /** Returns the causes by member. The future does not complete on the gossip thread. */
  static CompletableFuture<Map<String, String>> causes(DefaultGossipNode node) {
    Map<String, CompletableFuture<String>> pending = new TreeMap<>();
    node.serfMembers().stream()
        .filter(member -> member.status() == MemberStatus.FAILED || member.crashed())
        .limit(MAX_CAUSES)
        .map(Member::name)
        .forEach(
            name ->
                pending.put(
                    name,
                    node.suspicionHistory(name)
                        .thenApply(history -> MemberDiagnosis.cause(node.name(), history))));
    return CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new))
        .thenApplyAsync(
            _ -> {
              Map<String, String> causes = new TreeMap<>();
              pending.forEach((name, cause) -> causes.put(name, cause.join()));
              return causes;
            },
            RequestPool.EXECUTOR);
  }
}
