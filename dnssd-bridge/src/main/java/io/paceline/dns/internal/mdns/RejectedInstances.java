package io.paceline.dns.internal.mdns;

import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The instances that cannot be published. One thread updates them, and any thread may read. */
final class RejectedInstances {
  private static final Logger log = LoggerFactory.getLogger(RejectedInstances.class);

  private volatile Map<String, String> reasonsById = Map.of();

  /** Replaces the reasons, and logs the new ones. */
  void update(Map<String, String> reasons) {
    reasons.forEach(
        (id, reason) -> {
          if (!reason.equals(reasonsById.get(id))) {
            log.warn("could not publish instance {} by mDNS: {}", id, reason);
          }
        });
    reasonsById = reasons;
  }

  List<String> ids() {
    return List.copyOf(reasonsById.keySet());
  }
}
