package io.paceline.consul.internal.proxy;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.hash.Sha256;
import io.paceline.consul.ConsulException;
import io.paceline.consul.ConsulException.Kind;
import io.paceline.consul.ReadConsistency;
import io.paceline.consul.internal.client.ConsulRequest;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.consul.internal.json.AclAuthorizationJson;
import io.paceline.consul.internal.json.AclTokenJson;
import io.paceline.consul.internal.json.ConsulJson;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks a token's permissions against the Consul servers (Consul: {@code ACLResolver}). The ACL
 * rules are evaluated server-side by {@code /v1/internal/acl/authorize}. Thread-safe; no method
 * blocks.
 *
 * <p>Caching matches a Consul agent's defaults: decisions are cached for 30 s ({@code token_ttl})
 * and extended for as long as no server responds ({@code down_policy = "extend-cache"}), but never
 * beyond the token's expiration time. Only token hashes are stored in the cache.
 */
public final class AclAuthorizer implements AutoCloseable {
  static final Duration TTL = Duration.ofSeconds(30);
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** The maximum number of permissions that Consul accepts in one request. */
  private static final int BATCH_MAX = 64;

  /** The limit on the cache's size. A caller chooses the names in it, so a count is not enough. */
  static final long DECISIONS_BYTES_MAX = Math.min(Runtime.getRuntime().maxMemory() / 32, 16 << 20);

  /** The estimated size of a cached decision, apart from the name of its resource. */
  private static final int DECISION_BYTES = 320;

  private static final int TOKENS_MAX = 10_000;
  private static final int WAITING_MAX = 1_024;

  /**
   * The number of worker threads. Kept low so that at least half of the connections remain
   * available for registration.
   */
  private static final int THREADS = 4;

  private record Key(String tokenHash, AclPermission permission) {}

  private record Decision(boolean allowed, long atNanos) {}

  private record Accepted(long atNanos, Instant expiration) {}

  private final ServerGroup servers;
  private final AclDetector detector;
  private final Cache<Key, Decision> decisions =
      Caffeine.newBuilder()
          .maximumWeight(DECISIONS_BYTES_MAX)
          .weigher(
              (Key key, Decision any) -> DECISION_BYTES + 2 * key.permission().segment().length())
          .executor(Runnable::run)
          .build();

  /**
   * When the servers first accepted each token, keyed by token hash. Cached decisions older than
   * this are ignored, so a rejected token can be invalidated without scanning the decision cache.
   */
  private final Cache<String, Accepted> accepted =
      Caffeine.newBuilder().maximumSize(TOKENS_MAX).executor(Runnable::run).build();

  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(WAITING_MAX),
          new OwnedThreads("paceline-consul-acl"));

  /** Creates an authorizer. Close it before closing the Consul client. */
  public AclAuthorizer(ServerGroup servers) {
    this.servers = servers;
    this.detector = new AclDetector(servers);
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * Returns whether the servers enforce ACLs. The future fails with {@link ConsulException} if no
   * server has answered since this process started.
   */
  public CompletableFuture<Boolean> enabled() {
    return detector.enabled();
  }

  /**
   * Returns the subset of {@code wanted} that the token is not granted. The set is empty if ACLs
   * are disabled.
   *
   * @param token the token, or {@link ConsulToken#NONE} for the anonymous token
   * @return a future that fails with {@link ConsulException} if a decision is not cached and cannot
   *     be fetched. The exception's kind is {@code DENIED} if the servers do not recognize the
   *     token, or {@code RATE_LIMITED} if too many requests are queued
   */
  public CompletableFuture<Set<AclPermission>> denied(
      ConsulToken token, Collection<AclPermission> wanted) {
    return enabled()
        .thenCompose(
            enabled ->
                enabled ? authorize(token, wanted) : CompletableFuture.completedFuture(Set.of()));
  }

  private CompletableFuture<Set<AclPermission>> authorize(
      ConsulToken token, Collection<AclPermission> wanted) {
    // Read the secret only once, because the token may be rotated concurrently.
    String secret = token.secret();
    ConsulToken fixed = secret.isEmpty() ? ConsulToken.ANONYMOUS : ConsulToken.of(secret);
    String hash = Sha256.hex(secret);
    Set<AclPermission> denied = new HashSet<>();
    List<Key> open = undecided(wanted.stream().map(one -> new Key(hash, one)).toList(), denied);
    if (open.isEmpty()) {
      return CompletableFuture.completedFuture(denied);
    }
    CompletableFuture<Set<AclPermission>> result = new CompletableFuture<>();
    try {
      threads.execute(
          () -> {
            try {
              decide(fixed, open, denied);
              result.complete(denied);
            } catch (ConsulException | RuntimeException e) {
              result.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(
          new ConsulException(
              Kind.RATE_LIMITED,
              "could not check the token: "
                  + WAITING_MAX
                  + " requests are already waiting for Consul"));
    }
    return result;
  }

  /**
   * Returns the permission checks that have no fresh decision in the cache. Adds the cached denials
   * to {@code denied}.
   */
  private List<Key> undecided(List<Key> keys, Set<AclPermission> denied) {
    long now = servers.nanoTime();
    List<Key> open = new ArrayList<>();
    for (Key key : keys) {
      Decision decision = cached(key);
      if (decision == null || now - decision.atNanos() >= TTL.toNanos()) {
        open.add(key);
      } else if (!decision.allowed()) {
        denied.add(key.permission());
      }
    }
    return open;
  }

  private @Nullable Decision cached(Key key) {
    Accepted token = accepted.getIfPresent(key.tokenHash());
    Decision decision = decisions.getIfPresent(key);
    return token != null
            && decision != null
            && decision.atNanos() - token.atNanos() >= 0
            && Instant.now().isBefore(token.expiration())
        ? decision
        : null;
  }

  private void decide(ConsulToken token, List<Key> keys, Set<AclPermission> denied)
      throws ConsulException {
    // Check the cache again, in case another request populated it while this one was queued.
    List<Key> open = undecided(keys, denied);
    for (int from = 0; from < open.size(); from += BATCH_MAX) {
      List<Key> batch = open.subList(from, Math.min(from + BATCH_MAX, open.size()));
      try {
        List<Boolean> allowed = ask(token, batch);
        String hash = batch.get(0).tokenHash();
        if (accepted.getIfPresent(hash) == null) {
          accepted.asMap().putIfAbsent(hash, new Accepted(servers.nanoTime(), expiration(token)));
        }
        for (int i = 0; i < batch.size(); i++) {
          remember(batch.get(i), allowed.get(i), denied);
        }
      } catch (ConsulException e) {
        extend(open.subList(from, open.size()), e, denied);
        return;
      }
    }
  }

  static ConsulRequest request(ConsulToken token, List<AclPermission> wanted) {
    List<AclAuthorizationJson> body =
        wanted.stream()
            .map(one -> new AclAuthorizationJson(one.resource(), one.segment(), one.access(), null))
            .toList();
    return ConsulRequest.post(DEADLINE, ConsulJson.write(body), "internal", "acl", "authorize")
        .with(token);
  }

  private List<Boolean> ask(ConsulToken token, List<Key> batch) throws ConsulException {
    ConsulRequest request = request(token, batch.stream().map(Key::permission).toList());
    List<AclAuthorizationJson> answers = servers.call(request).asList(AclAuthorizationJson.class);
    if (answers.size() != batch.size()) {
      throw new ConsulException(Kind.BAD_RESPONSE, "the response lacks decisions");
    }
    return answers.stream().map(answer -> Boolean.TRUE.equals(answer.allow())).toList();
  }

  /** Reads a token's expiration time, which Consul never changes. */
  private Instant expiration(ConsulToken token) throws ConsulException {
    ConsulRequest request =
        ConsulRequest.get(DEADLINE, "acl", "token", "self").with(ReadConsistency.STALE).with(token);
    String time = servers.call(request).as(AclTokenJson.class).expirationTime();
    try {
      return time.isEmpty() ? Instant.MAX : OffsetDateTime.parse(time).toInstant();
    } catch (DateTimeParseException e) {
      throw new ConsulException(Kind.BAD_RESPONSE, "the token's expiration time is invalid", e);
    }
  }

  /**
   * Falls back to cached decisions after a failed request and renews their TTL. Rethrows the
   * failure if the token has been deleted or a decision is not cached.
   */
  private void extend(List<Key> keys, ConsulException failure, Set<AclPermission> denied)
      throws ConsulException {
    if (failure.kind() == Kind.DENIED) {
      accepted.invalidate(keys.get(0).tokenHash());
      throw failure;
    }
    for (Key key : keys) {
      Decision earlier = cached(key);
      if (earlier == null) {
        throw failure;
      }
      remember(key, earlier.allowed(), denied);
    }
  }

  private void remember(Key key, boolean allowed, Set<AclPermission> denied) {
    decisions.put(key, new Decision(allowed, servers.nanoTime()));
    if (!allowed) {
      denied.add(key.permission());
    }
  }

  /**
   * Stops accepting new requests. In-flight requests are aborted only when the server group is
   * closed.
   */
  @Override
  public void close() {
    threads.shutdown();
  }
}
