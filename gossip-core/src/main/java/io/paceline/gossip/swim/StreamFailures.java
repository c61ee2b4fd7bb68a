package io.paceline.gossip.swim;

import io.paceline.gossip.message.PeerAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Why the last stream to each address failed, for a limited number of addresses. */
final class StreamFailures {
  /**
   * The size limit. It exceeds the number of pings and push/pulls that can be in progress at once.
   */
  private static final int ADDRESSES_MAX = 512;

  private record Failure(CloseReason reason, long atNanos) {}

  /** The latest failure at each address, oldest first. */
  private final Map<PeerAddress, Failure> latest = new LinkedHashMap<>();

  void add(long nowNanos, PeerAddress address, CloseReason reason) {
    latest.remove(address);
    latest.put(address, new Failure(reason, nowNanos));
    if (latest.size() > ADDRESSES_MAX) {
      latest.remove(latest.keySet().iterator().next());
    }
  }

  @Nullable CloseReason since(long sinceNanos, PeerAddress address) {
    Failure failure = latest.get(address);
    return failure != null && failure.atNanos - sinceNanos >= 0 ? failure.reason : null;
  }
}
