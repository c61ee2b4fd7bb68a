package io.paceline.probes.internal;

import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of watched connections, each of which uses a file descriptor. Checks beyond the
 * limit rely on polling alone. Confined to the event loop, except for {@link #refused}.
 */
final class WatchLimit {
  private static final int MAX_WATCHES = 1_024;

  private static final Logger log = LoggerFactory.getLogger(WatchLimit.class);

  private final AtomicLong refused = new AtomicLong();
  private int watches;

  boolean tryAcquire() {
    if (watches < MAX_WATCHES) {
      watches++;
      return true;
    }
    if (refused.getAndIncrement() == 0) {
      log.warn(
          "the limit of {} idle connections for health checks is reached; further checks will detect"
              + " a crash only at their next run, so shorten their interval if that is too late",
          MAX_WATCHES);
    }
    return false;
  }

  void release() {
    watches--;
  }

  long refused() {
    return refused.get();
  }
}
