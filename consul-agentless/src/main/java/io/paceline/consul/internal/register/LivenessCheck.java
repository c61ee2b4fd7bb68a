package io.paceline.consul.internal.register;

import io.paceline.catalog.HealthStatus;
import io.paceline.consul.internal.json.CheckJson;
import java.util.List;
import java.util.Optional;

/**
 * The node check that turns critical when this process fails, like a Consul agent's {@code
 * serfHealth}. A new check starts out critical, and the servers mark it passing once the {@link
 * Session} is created. Older servers have no session checks, so there this process marks it passing
 * itself. Confined to the driver thread.
 */
public final class LivenessCheck {
  private final NodeConfig config;
  private boolean passing;

  LivenessCheck(NodeConfig config) {
    this.config = config;
  }

  // What we write.

  String id() {
    return config.livenessCheck();
  }

  boolean isPassing() {
    return passing;
  }

  /**
   * Sets the status to write with the node. If Consul's check is not critical, we must write it as
   * passing, because a critical status would invalidate the application's sessions.
   */
  void setPassing(boolean value) {
    passing = value;
  }

  /** The check always names its session, because the servers may have been upgraded. */
  CheckJson toJson() {
    return CheckJson.forServers(
        config.node(),
        id(),
        "liveness of " + config.member(),
        passing ? HealthStatus.PASSING : HealthStatus.CRITICAL,
        config.sessionName());
  }

  // What Consul has, given the node's checks.

  /** Returns whether the check is missing or not passing. */
  boolean isLostIn(List<CheckJson> found) {
    return find(found).filter(check -> check.is(HealthStatus.PASSING)).isEmpty();
  }

  /** Returns whether the check is passing, or has only a peer's warning. */
  boolean isAliveIn(List<CheckJson> found) {
    return find(found).filter(check -> !check.is(HealthStatus.CRITICAL)).isPresent();
  }

  /** Returns whether the servers turn the check critical when the session ends. */
  boolean followsSessionIn(List<CheckJson> found) {
    return find(found).filter(CheckJson::followsSession).isPresent();
  }

  private Optional<CheckJson> find(List<CheckJson> found) {
    return found.stream().filter(check -> check.checkId().equals(id())).findFirst();
  }
}
