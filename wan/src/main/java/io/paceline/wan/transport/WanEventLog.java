package io.paceline.wan.transport;

import io.paceline.common.ratelimit.TokenBucket;
import io.paceline.common.validation.DisplayText;
import io.paceline.gossip.transport.Faults;
import io.paceline.wan.config.WanLimits;
import java.util.function.Consumer;

/**
 * Logs changes of links and routes at a limited rate, because a remote gateway can cause them at
 * will. The engine itself limits its warnings. Not thread-safe.
 */
final class WanEventLog {
  /** Enough for a link and a route to every datacenter. */
  static final int BURST = 2 * WanLimits.DATACENTERS;

  private final TokenBucket lines = new TokenBucket(0.2, BURST);
  private final Consumer<String> log;
  private final Faults faults;

  WanEventLog(Consumer<String> log, Faults faults) {
    this.log = log;
    this.faults = faults;
  }

  void log(long nowNanos, String text) {
    if (lines.tryTake(nowNanos)) {
      log.accept(DisplayText.excerpt(text));
    } else {
      faults.count("WAN event not logged: too many", "unknown", text);
    }
  }
}
