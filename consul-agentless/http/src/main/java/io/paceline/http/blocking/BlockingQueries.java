package io.paceline.http.blocking;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.consul.json.GoDuration;
import io.paceline.http.blocking.HttpResponseCache.Response;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Consul's blocking queries: a read with the {@code ?index=} or {@code ?hash=} of its current
 * response is held until that response changes, or {@code ?wait=} is over. A held query costs no
 * thread, and no work until {@link #onChange} is called. Thread-safe.
 *
 * <p>Any other index but {@link #NEXT_CHANGE} is answered at once. Consul would hold a higher one,
 * but here it comes from another agent and says nothing about what the client has seen.
 *
 * <p>A held query fails as soon as its read would fail, for example when its service becomes
 * unknown. It also returns when the same content becomes stale or current, because its client would
 * otherwise believe the former mark until the wait is over.
 */
public final class BlockingQueries {
  /** Marks a response from data that is not current. It states its age, so it is not cached. */
  public static final String STALE_HEADER = "X-Paceline-Stale";

  static final Duration WAIT_DEFAULT = Duration.ofMinutes(5);
  public static final Duration WAIT_MAX = Duration.ofMinutes(10);

  /**
   * An index beyond Consul's, with which a client waits for the next change. No agent issues it.
   */
  private static final long NEXT_CHANGE = Integer.MAX_VALUE;

  /** The agent's catalog is what Consul calls a cache with background refresh. */
  private static final Map<String, String> CACHE_HIT = Map.of("X-Cache", "HIT", "Age", "0");

  private final CatalogFront catalog;
  private final Executor executor;
  private final UnaryOperator<HttpReply> addHeaders;
  private final QueryIndexes indexes;

  private final Map<Awaited, Group> held = new ConcurrentHashMap<>(); // at most one per connection

  // Guarded by this. Created by the first read, so that an agent does not load Caffeine at its
  // start.
  private @Nullable HttpResponseCache cache;

  /**
   * Holds no query yet.
   *
   * @param executor answers the queries whose wait is over
   * @param addHeaders adds the headers that every response has
   */
  public BlockingQueries(
      CatalogFront catalog, Executor executor, UnaryOperator<HttpReply> addHeaders) {
    this.catalog = catalog;
    this.indexes = new QueryIndexes(catalog.heap());
    this.executor = executor;
    this.addHeaders = addHeaders;
  }

  /**
   * Answers a read that blocks on {@code ?index=}, and adds its index.
   *
   * @param inputs everything but the call that {@code read} depends on, cheap to get and compare
   */
  public CompletionStage<HttpReply> answer(
      HttpCall call, Function<HttpCall, HttpReply> read, Function<CatalogSnapshot, Object> inputs) {
    // The response is cached with all its headers, so that it is not copied for each client.
    Function<HttpCall, HttpReply> indexed =
        asked -> addHeaders.apply(indexes.indexed(asked, read.apply(asked)));
    long index = index(call);
    String seen =
        index == NEXT_CHANGE
            ? cache()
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
  public CompletionStage<HttpReply> holdWhile(
      String header,
      String seen,
      HttpCall call,
      Function<HttpCall, HttpReply> read,
      Function<CatalogSnapshot, Object> inputs) {
    Duration wait = wait(call);
    Response current = cache().get(call, read, inputs);
    if (!seen.equals(current.reply().headers().get(header))) {
      return CompletableFuture.completedStage(current.reply());
    }
    var query = new Query();
    Group group =
        held.compute(
            new Awaited(QueryKey.of(call), call.has("consistent"), header, seen),
            (key, known) -> {
              Group joined = known == null ? new Group(key, call, read, inputs, current) : known;
              joined.queries.add(query);
              return joined;
            });
    call.caller().onDisconnect(() -> group.abandon(query));
    group.wakeIfChanged(); // a change since the read did not find this query
    return group.await(query, wait);
  }

  /** Answers the held queries whose response has changed. To be called after any input changes. */
  public void onChange() {
    held.values().forEach(Group::wakeIfChanged);
  }

  private synchronized HttpResponseCache cache() {
    if (cache == null) {
      cache = new HttpResponseCache(catalog);
    }
    return cache;
  }

  /** A read, and the header value of the response that its clients already have. */
  private record Awaited(QueryKey query, boolean consistent, String header, String seen) {}

  private static final class Query {
    /** Empty if the wait is over first. */
    private final CompletableFuture<Optional<HttpReply>> changed = new CompletableFuture<>();
  }

  /** A group of equal queries, for which a change costs only one read. */
  private final class Group {
    private final Awaited key;
    private final HttpCall call;
    private final Function<HttpCall, HttpReply> read;
    private final Function<CatalogSnapshot, Object> inputs;
    private volatile @Nullable Object checkedInputs;

    /** Changed only inside a {@code compute} of the map, and so never after the group's removal. */
    private final Set<Query> queries = new HashSet<>();

    Group(
        Awaited key,
        HttpCall call,
        Function<HttpCall, HttpReply> read,
        Function<CatalogSnapshot, Object> inputs,
        Response current) {
      this.key = key;
      this.call = call;
      this.read = read;
      this.inputs = inputs;
      this.checkedInputs = current.inputs();
    }

    CompletionStage<HttpReply> await(Query query, Duration wait) {
      return query
          .changed
          .completeOnTimeout(Optional.empty(), wait.toNanos(), TimeUnit.NANOSECONDS)
          .thenCompose(
              reply ->
                  reply.isPresent()
                      ? CompletableFuture.completedFuture(reply.get())
                      : expire(query));
    }

    void wakeIfChanged() {
      if (inputs.apply(catalog.snapshot()).equals(checkedInputs)) {
        return;
      }
      try {
        Response response = cache().get(call, read, inputs);
        if (key.seen.equals(response.reply().headers().get(key.header))) {
          checkedInputs = response.inputs();
        } else if (held.remove(key, this)) {
          queries.forEach(query -> query.changed.complete(Optional.of(response.reply())));
        }
      } catch (RuntimeException | Error e) {
        if (held.remove(key, this)) {
          queries.forEach(query -> query.changed.completeExceptionally(e));
        }
      }
    }

    void abandon(Query query) {
      remove(query);
      query.changed.complete(Optional.of(HttpReply.text(499, "the client closed the connection")));
    }

    private CompletableFuture<HttpReply> expire(Query query) {
      remove(query);
      return CompletableFuture.supplyAsync(() -> cache().get(call, read, inputs).reply(), executor);
    }

    private void remove(Query query) {
      held.computeIfPresent(
          key,
          (same, group) -> {
            group.queries.remove(query);
            return group.queries.isEmpty() ? null : group;
          });
    }
  }

  /** Returns the value of {@code ?index=}, or 0 if the request has none. */
  public static long index(HttpCall call) {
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

  /** Returns the time in {@code ?wait=}, with Consul's default and limit. */
  public static Duration wait(HttpCall call) {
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

  /** How long the request may be held; zero unless it is a blocking query. */
  public static Duration blockingTime(HttpCall call) {
    if (!call.method().equals("GET") || index(call) == 0) {
      return Duration.ZERO;
    }
    return wait(call);
  }
}
