package io.paceline.gossip.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.SerfState;
import io.paceline.gossip.wire.SerfCodec;
import java.util.List;

/**
 * The Serf layer's part of a push/pull. The encoding is cached, because it lists every member and
 * rarely changes between push/pulls. Not thread-safe.
 */
final class LocalState {
  private final MemberDirectory directory;
  private final Intents intents;
  private final UserEvents userEvents;
  private final Queries queries;

  /**
   * The cache key. Not a record: its equals() is linked on first use, which would delay the first
   * exchange with a seed by 40 ms.
   */
  private List<Object> cacheKey = List.of();

  private Bytes encoded = Bytes.EMPTY;

  LocalState(MemberDirectory directory, Intents intents, UserEvents userEvents, Queries queries) {
    this.directory = directory;
    this.intents = intents;
    this.userEvents = userEvents;
    this.queries = queries;
  }

  Bytes encoded() {
    List<Object> current =
        List.of(
            directory.changes(),
            intents.lTime(),
            userEvents.lTime(),
            userEvents.events(),
            queries.lTime());
    if (!current.equals(cacheKey)) {
      cacheKey = current;
      encoded = encode();
    }
    return encoded;
  }

  private Bytes encode() {
    return SerfCodec.encode(
        new SerfState(
            intents.lTime(),
            intents.statusLTimes(),
            intents.leftMembers(),
            userEvents.lTime(),
            userEvents.events(),
            queries.lTime()));
  }

  /**
   * Whether a peer's state equals the last local one, so that there is nothing to merge. If so, its
   * bytes replace ours, which lets a thousand simulated engines share one copy.
   */
  boolean isShownBy(Bytes state) {
    if (!state.equals(encoded)) {
      return false;
    }
    encoded = state;
    return true;
  }
}
