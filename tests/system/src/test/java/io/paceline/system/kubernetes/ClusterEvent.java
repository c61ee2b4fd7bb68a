package io.paceline.system.kubernetes;

import java.time.Duration;

/**
 * A cluster disruption and the scripts that start and end it. The scripts refer to the affected
 * node as {@code $node}. Overlapping events start in declaration order, because later events take
 * down components that earlier ones need.
 */
enum ClusterEvent {
  /** Keeps the agent down for longer than the chart's {@code restartGrace}. */
  NO_AGENT(
      "an agent that cannot start",
      50,
      """
      kubectl -n paceline set image $(agent_pod) paceline=missing:1
      while agent_process; do sleep 0.2; done
      """,
      "replace_agent"),
  UPGRADE(
      "`helm upgrade`",
      0,
      LocalKubernetes.UPGRADE + " --set-string agent.podAnnotations.round=$RANDOM$RANDOM",
      ""),
  ROLLING_UPDATE("a rolling update", 15, "kubectl rollout restart deployment/web", ""),
  DRAIN(
      "a drain",
      10,
      "kubectl drain $node --pod-selector app=web --skip-wait-for-delete-timeout 1",
      "kubectl uncordon $node"),
  /** Freezes the API server long enough for the agents to notice that it is unresponsive. */
  NO_API_SERVER("an API server that is away", 35, "cluster freeze", "cluster thaw"),
  /**
   * Kills the agent process. The pod is replaced afterward so that the kubelet's backoff doesn't
   * delay the next restart.
   */
  KILLED_AGENT(
      "a killed agent", 20, "cluster on $node kill -KILL $(agent_process)", "replace_agent"),
  /**
   * Shuts the node down the way an init system would, bypassing the kubelet's graceful node
   * shutdown.
   */
  SHUTDOWN(
      "a node that is shut down",
      0,
      """
      cluster on $node kill $(cluster on $node pgrep -x kubelet)
      cluster on $node kill $(agent_process) $(cluster on $node pgrep -f '^sh -c hostname')
      (sleep 4; cluster crash $node) &
      """,
      "reboot_node"),
  CRASH("a node that crashes", 0, "cluster crash $node", "reboot_node");

  private static final String FUNCTIONS =
      """
      agent_pod() { kubectl -n paceline get pods --field-selector spec.nodeName=$node -o name; }
      agent_process() { cluster on $node pgrep -f '^/opt/paceline/.* agent '; }
      replace_agent() { kubectl -n paceline delete pods --field-selector spec.nodeName=$node --wait=false; }
      reboot_node() {
        kubectl wait node/$node --for condition=Ready=Unknown --timeout 3m
        kubectl delete pods -A --field-selector spec.nodeName=$node --force
        cluster boot $node
        kubectl wait node/$node --for condition=Ready --timeout 3m
      }
      """;

  final String description;
  final Duration durationMin;
  private final String begin;
  private final String end;

  ClusterEvent(String description, int secondsMin, String begin, String end) {
    this.description = description;
    this.durationMin = Duration.ofSeconds(secondsMin);
    this.begin = begin;
    this.end = end;
  }

  void begin(LocalKubernetes cluster, String node) {
    cluster.shell("node=" + node + "\n" + FUNCTIONS + begin);
  }

  void end(LocalKubernetes cluster, String node) {
    cluster.shell("node=" + node + "\n" + FUNCTIONS + end);
  }

  boolean endsNode() {
    return this == SHUTDOWN || this == CRASH;
  }

  /**
   * Returns whether this event must target a different node because the earlier event has already
   * stopped the node or its agent.
   */
  boolean needsAnotherNodeThan(ClusterEvent earlier) {
    return earlier.endsNode() || (earlier == NO_AGENT && this == KILLED_AGENT);
  }
}
