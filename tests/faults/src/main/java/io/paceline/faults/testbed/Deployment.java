package io.paceline.faults.testbed;

import io.paceline.faults.history.Notice;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A service instance that an application registers.
 *
 * @param checkUrls the URLs to probe, one per HTTP check
 */
record Deployment(
    String id,
    String service,
    int port,
    List<String> tags,
    List<String> checkUrls,
    boolean hasTtl,
    Map<String, String> meta) {
  /** The initial tag of every instance. */
  static final String TAG = "live";

  static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
  static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);
  static final Duration TTL = Duration.ofSeconds(10);

  Deployment(String service, int port, List<String> checkUrls, boolean hasTtl) {
    this(service + "-" + port, service, port, List.of(TAG), checkUrls, hasTtl, Map.of());
  }

  Deployment(String service, int port) {
    this(service, port, List.of(), false);
  }

  Deployment withId(String value) {
    return new Deployment(value, service, port, tags, checkUrls, hasTtl, meta);
  }

  Deployment withTags(List<String> value) {
    return new Deployment(id, service, port, value, checkUrls, hasTtl, meta);
  }

  Deployment withMeta(Map<String, String> value) {
    return new Deployment(id, service, port, tags, checkUrls, hasTtl, value);
  }

  /** Returns how long the checks may take to detect that the instance has crashed. */
  Notice notice() {
    return hasTtl
        ? Notice.after(TTL.toMillis())
        : Notice.byProbe(CHECK_INTERVAL.plus(CHECK_TIMEOUT).toMillis());
  }
}
