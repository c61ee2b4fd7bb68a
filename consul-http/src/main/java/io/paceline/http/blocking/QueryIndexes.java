package io.paceline.http.blocking;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpReply;

/**
 * Gives each read its own {@code X-Consul-Index}, which grows when the content of the response
 * changes (ADR 31). A read that was evicted gets a new index, which costs its client one identical
 * response. Thread-safe.
 */
public final class QueryIndexes {
  public static final String HEADER = "X-Consul-Index";

  private static final int BYTES_MAX = 8 << 20; // about 10,000 reads

  private record Indexed(String contentHash, long index) {}

  private final Cache<QueryKey, Indexed> known =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(BYTES_MAX)
          .weigher((QueryKey key, Indexed indexed) -> key.bytes())
          .build();

  // Starts at the time, so that an index from before a restart does not match other content.
  private long last = System.currentTimeMillis(); // guarded by this

  /** The response with its index. */
  HttpReply indexed(HttpCall call, HttpReply reply) {
    return reply.withHeader(HEADER, Long.toString(index(call, ContentHash.of(reply.body()))));
  }

  private synchronized long index(HttpCall call, String contentHash) {
    QueryKey key = QueryKey.of(call);
    Indexed indexed = known.getIfPresent(key);
    if (indexed == null || !indexed.contentHash().equals(contentHash)) {
      indexed = new Indexed(contentHash, ++last);
      known.put(key, indexed);
    }
    return indexed.index();
  }
}
