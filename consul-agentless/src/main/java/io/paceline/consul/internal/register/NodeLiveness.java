package io.paceline.consul.internal.register;

import io.paceline.consul.ReadConsistency;
import io.paceline.consul.internal.driver.DriverFuture;
import io.paceline.consul.internal.driver.DriverFuture.Done;
import io.paceline.consul.internal.json.CheckJson;
import java.util.List;

/**
 * Makes the node alive in Consul, and finds out whether it is. A node is alive if it has its {@link
 * Session}, and its {@link LivenessCheck} passes. Confined to the driver thread.
 */
final class NodeLiveness {
  private final Session session;
  private final LivenessCheck check;
  private final NodeClient client;

  NodeLiveness(Session session, LivenessCheck check, NodeClient client) {
    this.session = session;
    this.check = check;
    this.client = client;
  }

  /** Learns the status of the check, so that rewriting the node does not change it. */
  DriverFuture<Done> adoptStatus(boolean nodeExists) {
    return (nodeExists ? readChecks().map(check::isAliveIn) : DriverFuture.of(false))
        .map(
            passing -> {
              check.setPassing(passing);
              return Done.DONE;
            });
  }

  /** Returns whether the {@linkplain #adoptStatus adopted} status passes, and has its session. */
  DriverFuture<Boolean> hasStayedAlive() {
    return check.isPassing() ? session.mayExist() : DriverFuture.of(false);
  }

  /**
   * Returns whether an application may create a session on the node. Older servers refuse one on a
   * critical node. Servers with session checks accept it, but the application would lose its locks
   * as soon as we write the node again. If the read fails, the application's request gets the
   * error.
   */
  DriverFuture<Boolean> mayHoldSessions() {
    return check.isSessionBacked()
        ? client
            .readChecks(ReadConsistency.CONSISTENT)
            .map(check::isAliveIn)
            .recover(e -> DriverFuture.of(true))
        : DriverFuture.of(true);
  }

  /** Opens the session, and makes the check pass. */
  DriverFuture<Done> turnAlive() {
    return session.open().then(this::ensurePassing);
  }

  private DriverFuture<Done> ensurePassing(boolean sessionIsNew) {
    return readChecks()
        .then(found -> check.isLostIn(found) ? turnPassing(sessionIsNew) : DriverFuture.done());
  }

  /**
   * Consul marks the check as passing only when a session is created, so a reused session is
   * replaced. If a new session has no effect either, the servers are too old for session checks,
   * and this process writes the status itself.
   */
  private DriverFuture<Done> turnPassing(boolean sessionIsNew) {
    if (check.isSessionBacked() && !sessionIsNew) {
      return session.destroy().then(done -> session.open()).then(isNew -> ensurePassing(true));
    }
    check.onSessionCheckIgnored();
    check.setPassing(true);
    return client.writeNode(check, null);
  }

  private DriverFuture<List<CheckJson>> readChecks() {
    return client
        .readChecks(ReadConsistency.CONSISTENT)
        .map(
            found -> {
              // Older servers ignore "session" checks, but readers would still trust them, so we
              // stop writing that type.
              if (check.isAliveWithoutSessionIn(found)) {
                check.onSessionCheckIgnored();
              }
              return found;
            });
  }
}
