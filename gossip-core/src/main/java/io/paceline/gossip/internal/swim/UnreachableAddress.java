package io.paceline.gossip.internal.swim;

import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.PeerAddress;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that other members cannot reach this node at its advertised address, and warns once. A
 * peer that does not know this node to be alive still acks its pings, and reports the address that
 * they came from if it is not the advertised one ({@link Ack#seen}).
 *
 * <p>A different source address is harmless if the advertised one also works. A member that has
 * just joined, or has returned from a pause, gets the same reports until its peers have verified
 * it. We therefore warn only if the reports continue for a few seconds.
 */
final class UnreachableAddress {
  private static final long WARN_AFTER_NANOS = Duration.ofSeconds(5).toNanos();

  /** How long after the last mismatch report the address is considered reachable again. */
  private static final long EXPIRY_NANOS = Duration.ofSeconds(30).toNanos();

  private static final Logger log = LoggerFactory.getLogger(UnreachableAddress.class);

  private final SwimContext context;
  private long sinceNanos;
  private Optional<String> problem = Optional.empty();

  // Both are null unless reports are arriving.
  private @Nullable PeerAddress lastReporter;
  private DeadlineQueue.@Nullable Timer expiry;

  UnreachableAddress(SwimContext context) {
    this.context = context;
  }

  /** Checks the source address that a peer reports in its ack. */
  void onAck(long nowNanos, PeerAddress from, Ack ack) {
    PeerAddress seen = ack.seen();
    if (seen != null && !seen.ip().equals(context.localAddress().ip())) {
      onReport(nowNanos, from, seen);
    } else if (from.equals(lastReporter)) {
      // The peer has stopped reporting, so it must have reached our advertised address. Acks from
      // other peers prove nothing, because they may be Serf agents, which never report.
      reset();
    }
  }

  private void onReport(long nowNanos, PeerAddress reporter, PeerAddress seen) {
    if (expiry == null) {
      sinceNanos = nowNanos;
    } else {
      expiry.cancel();
    }
    lastReporter = reporter;
    expiry = context.timers.at(nowNanos + EXPIRY_NANOS, _ -> reset());
    if (problem.isEmpty() && nowNanos - sinceNanos >= WARN_AFTER_NANOS) {
      String text =
          ("this member advertises an address that its peers cannot reach; behind NAT, connect"
                  + " through an agent, and otherwise set 'advertise' (it advertises %s, and they"
                  + " receive its packets from %s)")
              .formatted(context.localAddress(), DisplayText.of(seen.ip()));
      problem = Optional.of(text);
      log.warn("{}", text);
    }
  }

  private void reset() {
    if (expiry != null) {
      expiry.cancel();
    }
    expiry = null;
    lastReporter = null;
    problem = Optional.empty();
  }

  /** Returns the warning for as long as the reports continue. */
  Optional<String> problem() {
    return problem;
  }
}
