package io.paceline.consul.read;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.source.ForwardedLookups;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.concurrent.SharedThreads;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.json.GoDuration;
import io.paceline.consul.json.NodeServicesJson;
import io.paceline.consul.json.QueryResultJson;
import io.paceline.consul.mapping.HealthAnswer;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import io.paceline.ratelimit.TokenBucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends each of the {@link ForwardedLookups} to a server, at most once a second (ADR 78). */
public final class ServerLookups implements ForwardedLookups, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ServerLookups.class);

  /** Half of the connections that they share with registrations and probes. */
  private static final int RUNNING_MAX = 4;

  private static final int QUEUED_MAX = 256;
  private static final int KEPT_MAX = 1_024;
  private static final Duration KEPT_FOR = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final PreparedQueryResult NO_QUERY =
      new PreparedQueryResult(List.of(), Optional.empty(), Freshness.CURRENT);

  @FunctionalInterface
  private interface Read<T> {
    T run(Cancellation cancellation) throws ConsulException;
  }

  private record Key(String datacenter, String name) {}

  private final ServerGroup servers;
  private final ReadConsistency consistency;
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          RUNNING_MAX,
          RUNNING_MAX,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(QUEUED_MAX),
          new OwnedThreads("paceline-consul-lookup"));
  private final TokenBucket warnings = TokenBucket.onePer(Duration.ofMinutes(1)); // guarded by this

  private final Cache<Key, CompletableFuture<List<String>>> lists = recent();
  private final Cache<Key, CompletableFuture<List<ServiceEntry>>> services = recent();
  private final Cache<Key, CompletableFuture<Optional<NodeEntry>>> nodes = recent();
  private final Cache<Key, CompletableFuture<PreparedQueryResult>> queries = recent();
  private volatile @Nullable List<String> lastDatacenters;

  public ServerLookups(ServerGroup servers, ReadConsistency consistency) {
    this.servers = servers;
    this.consistency = consistency;
    threads.allowCoreThreadTimeOut(true);
  }

  private static <T> Cache<Key, CompletableFuture<T>> recent() {
    return Caffeine.newBuilder()
        .expireAfterWrite(KEPT_FOR)
        .maximumSize(KEPT_MAX)
        .executor(Runnable::run)
        .build();
  }

  @Override
  public CompletableFuture<List<String>> datacenters() {
    return lists
        .get(new Key("", ""), key -> submit(this::readDatacenters))
        .exceptionallyCompose(
            failure -> {
              List<String> last = lastDatacenters;
              return last == null ? CompletableFuture.failedFuture(failure) : completedFuture(last);
            });
  }

  @Override
  public CompletableFuture<List<ServiceEntry>> service(String datacenter, String name) {
    return lookUp(services, new Key(datacenter, name), List.of(), this::readService);
  }

  @Override
  public CompletableFuture<Optional<NodeEntry>> node(String datacenter, String name) {
    return lookUp(nodes, new Key(datacenter, name), Optional.empty(), this::readNode);
  }

  @Override
  public CompletableFuture<PreparedQueryResult> preparedQuery(String datacenter, String nameOrId) {
    return lookUp(queries, new Key(datacenter, nameOrId), NO_QUERY, this::executeQuery);
  }

  private <T> CompletableFuture<T> lookUp(
      Cache<Key, CompletableFuture<T>> recent, Key wanted, T absent, Function<Key, Read<T>> read) {
    return OneService.canRead(wanted.name())
        ? recent.get(wanted, key -> submit(read.apply(key))).copy()
        : completedFuture(absent);
  }

  private List<String> readDatacenters(Cancellation cancellation) throws ConsulException {
    if (!(get("", cancellation, "catalog", "datacenters").json() instanceof JsonArray list)) {
      throw new ConsulException(Kind.BAD_RESPONSE, "the response is not a list of datacenters");
    }
    List<String> names = list.asList().stream().map(JsonElement::getAsString).toList();
    lastDatacenters = names;
    return names;
  }

  private Read<List<ServiceEntry>> readService(Key key) {
    return cancellation -> {
      ConsulResponse response =
          get(key.datacenter(), cancellation, "health", "service", key.name());
      List<ServiceEntry> entries = HealthAnswer.parse(response.body());
      requireNotHidden(entries.isEmpty(), response);
      return List.copyOf(entries);
    };
  }

  private Read<Optional<NodeEntry>> readNode(Key key) {
    return cancellation -> {
      ConsulResponse response = get(key.datacenter(), cancellation, "catalog", "node", key.name());
      boolean absent = response.json().isJsonNull();
      requireNotHidden(absent, response);
      return absent
          ? Optional.empty()
          : Optional.of(response.as(NodeServicesJson.class).node().toEntry());
    };
  }

  private Read<PreparedQueryResult> executeQuery(Key key) {
    return cancellation -> {
      ConsulResponse response;
      try {
        response = get(key.datacenter(), cancellation, "query", key.name(), "execute");
      } catch (ConsulException e) {
        if (e.kind() == Kind.NOT_FOUND) {
          return NO_QUERY;
        }
        throw e;
      }
      QueryResultJson result = response.as(QueryResultJson.class);
      List<ServiceEntry> entries = new ArrayList<>();
      result.nodes().forEach(json -> HealthAnswer.addIfValid(json, entries));
      requireNotHidden(entries.isEmpty(), response);
      return new PreparedQueryResult(
          entries, GoDuration.parse(result.dns().ttl()), Freshness.CURRENT);
    };
  }

  private static void requireNotHidden(boolean empty, ConsulResponse response)
      throws ConsulException {
    if (empty && response.headers().filteredByAcls()) {
      throw new ConsulException(Kind.DENIED, "ACLs have filtered out all results");
    }
  }

  private ConsulResponse get(String datacenter, Cancellation cancellation, String... path)
      throws ConsulException {
    ConsulRequest request = ConsulRequest.get(servers.requestDeadline(), path).with(consistency);
    return servers.call(
        datacenter.isEmpty() ? request : request.with("dc", datacenter), cancellation);
  }

  /** The timeout cancels the request, so that a slow datacenter is not held against a server. */
  private <T> CompletableFuture<T> submit(Read<T> read) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Cancellation cancellation = new Cancellation();
    try {
      threads.execute(() -> complete(result, read, cancellation));
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(
          new ConsulException(Kind.RATE_LIMITED, QUEUED_MAX + " lookups are waiting"));
    }
    return SharedThreads.failAfter(TIMEOUT, result)
        .whenCompleteAsync(
            (value, failure) -> {
              if (failure != null) {
                cancellation.cancel();
                warn(failure);
              }
            },
            SharedThreads.EXECUTOR);
  }

  private static <T> void complete(
      CompletableFuture<T> result, Read<T> read, Cancellation cancellation) {
    try {
      if (!result.isDone()) {
        result.complete(read.run(cancellation));
      }
    } catch (ConsulException | RuntimeException e) {
      result.completeExceptionally(e);
    }
  }

  private synchronized void warn(Throwable failure) {
    if (!threads.isShutdown() && warnings.tryTake(System.nanoTime())) {
      log.warn(
          "could not forward a lookup to Consul (logged once a minute): {}", failure.toString());
    }
  }

  /** Further lookups fail. */
  @Override
  public void close() {
    threads.shutdown();
  }
}
