package io.paceline.consul.internal.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.consul.ConsulException;
import io.paceline.consul.ConsulException.Kind;
import io.paceline.consul.internal.client.ConsulRequest;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.consul.internal.json.AclAuthorizationJson;
import io.paceline.consul.internal.json.ConsulJson;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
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
 * and extended for as long as no server responds ({@code down_policy = "extend-cache"}). Only token
 * hashes are stored in the cache.
 */
public final class AclAuthorizer implements AutoCloseable {
  private static final long TTL_NANOS = Duration.ofSeconds(30).toNanos();
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** The maximum number of permissions that Consul accepts in one request. */
  private static final int BATCH_MAX = 64;

  private static final int DECISIONS_MAX = 50_000;
  private static final int TOKENS_MAX = 10_000;
  private static final int WAITING_MAX = 1_024;

  /**
   * The number of worker threads. Kept low so that at least half of the connections remain
   * available for registration.
   */
  private static final int THREADS = 4;

  /** A permission to access a named resource (Consul: {@code ACLAuthorizationRequest}). */
  public record AclPermission(String resource, String segment, String access) {
    /** Formats the permission as an ACL policy rule. */
    @Override
    public String toString() {
      if (resource.equals("operator")) {
        return "operator = \"%s\"".formatted(access);
      }
      String kind = segment.isEmpty() ? resource + "_prefix" : resource;
      return "%s \"%s\" { policy = \"%s\" }".formatted(kind, segment, access);
    }
  }

  private record Key(String tokenHash, AclPermission permission) {}

  private record Decision(boolean allowed, long atNanos) {}

  private final ServerGroup servers;
  private final Cache<Key, Decision> decisions =
      Caffeine.newBuilder().maximumSize(DECISIONS_MAX).executor(Runnable::run).build();

  /**
   * When the servers first accepted each token, keyed by token hash. Cached decisions older than
   * this are ignored, so a rejected token can be invalidated without scanning the decision cache.
   */
  private final Cache<String, Long> acceptedAtNanos =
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
    threads.allowCoreThreadTimeOut(true);
  }

  /** Returns this process's token. */
  public ConsulToken ownToken() {
    return servers.config().token();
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
    // Read the secret only once, because the token may be rotated concurrently.
    String secret = token.secret();
    ConsulToken fixed = secret.isEmpty() ? ConsulToken.ANONYMOUS : ConsulToken.of(secret);
    String hash = sha256(secret);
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
      if (decision == null || now - decision.atNanos() >= TTL_NANOS) {
        open.add(key);
      } else if (!decision.allowed()) {
        denied.add(key.permission());
      }
    }
    return open;
  }

  private @Nullable Decision cached(Key key) {
    Long since = acceptedAtNanos.getIfPresent(key.tokenHash());
    Decision decision = decisions.getIfPresent(key);
    return since != null && decision != null && decision.atNanos() - since >= 0 ? decision : null;
  }

  private void decide(ConsulToken token, List<Key> keys, Set<AclPermission> denied)
      throws ConsulException {
    // Check the cache again, in case another request populated it while this one was queued.
    List<Key> open = undecided(keys, denied);
    for (int from = 0; from < open.size(); from += BATCH_MAX) {
      List<Key> batch = open.subList(from, Math.min(from + BATCH_MAX, open.size()));
      try {
        List<Boolean> allowed = ask(token, batch);
        acceptedAtNanos.asMap().putIfAbsent(batch.get(0).tokenHash(), servers.nanoTime());
        for (int i = 0; i < batch.size(); i++) {
          remember(batch.get(i), allowed.get(i), denied);
        }
      } catch (ConsulException e) {
        extend(open.subList(from, open.size()), e, denied);
        return;
      }
    }
  }

  private List<Boolean> ask(ConsulToken token, List<Key> batch) throws ConsulException {
    String body =
        ConsulJson.write(
            batch.stream()
                .map(Key::permission)
                .map(
                    one ->
                        new AclAuthorizationJson(one.resource(), one.segment(), one.access(), null))
                .toList());
    ConsulRequest request =
        ConsulRequest.post(DEADLINE, body, "internal", "acl", "authorize").with(token);
    try {
      List<AclAuthorizationJson> answers = servers.call(request).asList(AclAuthorizationJson.class);
      if (answers.size() != batch.size()) {
        throw new ConsulException(Kind.BAD_RESPONSE, "the response lacks decisions");
      }
      return answers.stream().map(answer -> Boolean.TRUE.equals(answer.allow())).toList();
    } catch (ConsulException e) {
      if (e.kind() == Kind.ACLS_DISABLED) {
        return Collections.nCopies(batch.size(), true);
      }
      throw e;
    }
  }

  /**
   * Falls back to cached decisions after a failed request and renews their TTL. Rethrows the
   * failure if the token has been deleted or a decision is not cached.
   */
  private void extend(List<Key> keys, ConsulException failure, Set<AclPermission> denied)
      throws ConsulException {
    if (failure.kind() == Kind.DENIED) {
      acceptedAtNanos.invalidate(keys.get(0).tokenHash());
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

  private static String sha256(String secret) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(secret.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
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
