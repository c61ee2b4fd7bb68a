package io.paceline.sidecar.agent;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.gossip.internal.swim.SuspicionEvent;
import io.paceline.http.internal.changes.History;
import io.paceline.sidecar.api.MemberDiagnosis;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line per member event, using Serf's event names. A member failure is logged as a warning
 * that includes the cause.
 */
final class MemberLog implements Consumer<SerfMemberEvent> {
  private static final Logger log = LoggerFactory.getLogger(MemberLog.class);

  private final Function<String, CompletableFuture<List<SuspicionEvent>>> histories;

  /**
   * Creates the listener.
   *
   * @param histories returns the suspicion history of a member
   */
  MemberLog(Function<String, CompletableFuture<List<SuspicionEvent>>> histories) {
    this.histories = histories;
  }

  @Override
  public void accept(SerfMemberEvent event) {
    if (event instanceof SerfMemberEvent.Failed) {
      // Wait for the history so that log lines stay in event order. Listeners are allowed to block.
      List<SuspicionEvent> history =
          histories.apply(event.member().name()).exceptionally(stopped -> List.of()).join();
      log.warn("{} ({})", line(event), MemberDiagnosis.cause(history));
    } else {
      log.info(line(event));
    }
  }

  static String line(SerfMemberEvent event) {
    Member member = event.member();
    return History.word(event) + ": " + member.name() + " " + PeerAddress.of(member.address());
  }
}
