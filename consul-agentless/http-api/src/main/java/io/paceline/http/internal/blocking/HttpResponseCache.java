package io.paceline.http.internal.blocking;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches each response until its inputs change, because thousands of clients may send the same read
 * right after a change. Thread-safe.
 */
final class HttpResponseCache {
  /**
   * The maximum cache size, which scales with the heap. A response that doesn't fit is rebuilt for
   * each read.
   */
  static final int MAX_BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 32, 2 << 20, 16 << 20);

  /** Responses expire because one that is not read again, as for a deleted service, would stay. */
  static final Duration MAX_AGE = Duration.ofMinutes(1);

  private static final int HEADER_BYTES = 500;

  /**
   * A response and the inputs it was built from.
   *
   * @param inputs null if unknown, in which case the response cannot be reused
   */
  record Response(HttpReply reply, @Nullable Object inputs) {}

  private final ServiceCatalog catalog;
  private final Cache<QueryKey, Response> responses;

  HttpResponseCache(ServiceCatalog catalog, LongSupplier nanoTime) {
    this.catalog = catalog;
    this.responses =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .scheduler(Scheduler.systemScheduler())
            .ticker(nanoTime::getAsLong)
            .expireAfterWrite(MAX_AGE)
            .maximumWeight(MAX_BYTES)
            .weigher(
                (QueryKey key, Response cached) ->
                    key.bytes() + HEADER_BYTES + cached.reply().body().size())
            .build();
  }

  /**
   * Returns the cached response, rebuilding it if its inputs have changed.
   *
   * @param inputs the state that {@code read} depends on. This state is cached with the response
   *     but does not count toward the size limit, so it must consist of small tokens
   */
  Response get(
      HttpCall call, Function<HttpCall, HttpReply> read, Function<CatalogSnapshot, Object> inputs) {
    QueryKey key = QueryKey.of(call);
    CatalogSnapshot before = catalog.snapshot();
    Object current = inputs.apply(before);
    Response cached = responses.getIfPresent(key);
    if (cached != null && current.equals(cached.inputs())) {
      return cached;
    }
    HttpReply reply = read.apply(call);
    boolean overtaken =
        catalog.snapshot().version() != before.version() || !current.equals(inputs.apply(before));
    Response response = new Response(reply, overtaken ? null : current);
    // Don't cache RTT-sorted or stale responses, because their order or age can change even when
    // the inputs don't.
    if (overtaken
        || call.has("near")
        || reply.headers().containsKey(BlockingQueries.STALE_HEADER)) {
      responses.invalidate(key); // its index may be lower than the one that this read has taken
    } else {
      responses.put(key, response);
    }
    return response;
  }
}
