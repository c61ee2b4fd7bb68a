package io.paceline.sidecar.api;

import io.paceline.service.CatalogSnapshot;
import io.paceline.service.ServiceCatalog;
import io.paceline.sidecar.api.ResponseCache.Response;
import io.paceline.sidecar.http.HttpCall;
import io.paceline.sidecar.http.HttpProblem;
import io.paceline.sidecar.http.HttpReply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Consul's blocking queries: a read with the {@code ?index=} or {@code ?hash=} of its current
 * response is held until that response changes, or {@code ?wait=} is over. A held query costs no
 * thread, and no work until {@link #onChange} is called. Thread-safe.
 *
 * <p>Any other index but {@link #NEXT_CHANGE} is answered at once. Consul would hold a higher one,
 * but here it comes from another agent and says nothing about what the client has seen.
 */
final class BlockingQueries {
  static final Duration WAIT_DEFAULT = Duration.ofMinutes(5);
  static final Duration WAIT_MAX = Duration.ofMinutes(10);

  /**
   * An index beyond Consul's, with which a client waits for the next change. No agent issues it.
   */
  private static final long NEXT_CHANGE = Integer.MAX_VALUE;

  /** The agent's catalog is what Consul calls a cache with background refresh. */
  private static final Map<String, String> CACHE_HIT = Map.of("X-Cache", "HIT", "Age", "0");

  private final ServiceCatalog catalog;
  private final Executor executor;
  private final ResponseCache cache;
  private final QueryIndexes indexes = new QueryIndexes();
  private final Set<Held> held = ConcurrentHashMap.newKeySet(); // at most one for each connection

  /**
   * Holds no query yet.
   *
   * @param executor answers the queries whose wait is over
   */
  BlockingQueries(ServiceCatalog catalog, Executor executor) {
    this.catalog = catalog;
    this.executor = executor;
    this.cache = new ResponseCache(catalog);
  }

  /**
   * Answers a read that blocks on {@code ?index=}, and adds its index.
   *
   * @param inputs everything but the call that {@code read} depends on, cheap to get and compare
   */
  CompletionStage<HttpReply> answer(
      HttpCall call, Function<HttpCall, HttpReply> read, Function<CatalogSnapshot, Object> inputs) {
    Function<HttpCall, HttpReply> indexed = asked -> indexes.indexed(asked, read.apply(asked));
    long index = index(call);
    String seen =
        index == NEXT_CHANGE
            ? cache
                .get(call, indexed, inputs)
                .reply()
                .headers()
                .getOrDefault(QueryIndexes.HEADER, "")
            : Long.toUnsignedString(index);
    CompletionStage<HttpReply> reply = holdWhile(QueryIndexes.HEADER, seen, call, indexed, inputs);
    return call.has("cached") ? reply.thenApply(local -> local.withHeaders(CACHE_HIT)) : reply;
  }

  /**
   * The same for a read that sets the header that identifies its content itself.
   *
   * @param seen the header's value in the last response that the client has
   */
  CompletionStage<HttpReply> holdWhile(
      String header,
      String seen,
      HttpCall call,
      Function<HttpCall, HttpReply> read,
      Function<CatalogSnapshot, Object> inputs) {
    Duration wait = wait(call);
    Predicate<HttpReply> isSeen = reply -> seen.equals(reply.headers().get(header));
    Response current = cache.get(call, read, inputs);
    if (!isSeen.test(current.reply())) {
      return CompletableFuture.completedStage(current.reply());
    }
    Held query = new Held(call, read, inputs, isSeen, current);
    held.add(query);
    call.caller().onDisconnect(query::abandon);
    if (query.isOutdated()) { // a change since the read did not find it in the map
      readAgain(List.of(query));
    }
    return query.await(wait);
  }

  /** Answers the held queries whose response has changed. To be called after any input changes. */
  void onChange() {
    held.stream()
        .filter(Held::isOutdated)
        .collect(Collectors.groupingBy(query -> QueryKey.of(query.call)))
        .values()
        .forEach(BlockingQueries::readAgain);
  }

  /** Equal queries share one response, also one that the cache does not keep. */
  private static void readAgain(List<Held> equal) {
    try {
      Response response = equal.get(0).current();
      equal.forEach(query -> query.offer(response));
    } catch (RuntimeException e) {
      equal.forEach(query -> query.changed.completeExceptionally(e));
    }
  }

  private final class Held {
    private final HttpCall call;
    private final Function<HttpCall, HttpReply> read;
    private final Function<CatalogSnapshot, Object> inputs;
    private final Predicate<HttpReply> isSeen;
    private final CompletableFuture<Optional<HttpReply>> changed = new CompletableFuture<>();
    private volatile @Nullable Object checkedInputs;

    Held(
        HttpCall call,
        Function<HttpCall, HttpReply> read,
        Function<CatalogSnapshot, Object> inputs,
        Predicate<HttpReply> isSeen,
        Response current) {
      this.call = call;
      this.read = read;
      this.inputs = inputs;
      this.isSeen = isSeen;
      this.checkedInputs = current.inputs();
    }

    CompletionStage<HttpReply> await(Duration wait) {
      return changed
          .completeOnTimeout(Optional.empty(), wait.toNanos(), TimeUnit.NANOSECONDS)
          .whenComplete((reply, failure) -> held.remove(this))
          .thenCompose(
              reply ->
                  reply.isPresent()
                      ? CompletableFuture.completedFuture(reply.get())
                      : CompletableFuture.supplyAsync(() -> current().reply(), executor));
    }

    boolean isOutdated() {
      return !inputs.apply(catalog.snapshot()).equals(checkedInputs);
    }

    void offer(Response response) {
      if (isSeen.test(response.reply())) {
        checkedInputs = response.inputs();
      } else {
        changed.complete(Optional.of(response.reply()));
      }
    }

    void abandon() {
      changed.complete(Optional.of(HttpReply.text(499, "the client closed the connection")));
    }

    Response current() {
      return cache.get(call, read, inputs);
    }
  }

  /** 0 if there is none: nothing has been seen yet. */
  static long index(HttpCall call) {
    String text = call.parameter("index").orElse("");
    if (text.isEmpty()) {
      return 0;
    }
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw new HttpProblem(400, "Invalid index");
    }
  }

  static Duration wait(HttpCall call) {
    String text = call.parameter("wait").orElse("");
    if (text.isEmpty()) {
      return WAIT_DEFAULT;
    }
    Duration wait =
        GoDuration.parse(text).orElseThrow(() -> new HttpProblem(400, "Invalid wait time"));
    if (wait.isZero()) {
      return WAIT_DEFAULT; // as in Consul
    }
    return wait.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : wait;
  }
}
