package io.paceline.consul.config;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.registry.ServiceToken;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * An ACL token. It is sent only in the {@code X-Consul-Token} header. It never appears in messages
 * or in URLs, which proxies and servers log.
 */
public final class ConsulToken {
  /** Consul's anonymous token. Without any token, a server would apply its own default token. */
  public static final ConsulToken ANONYMOUS = new ConsulToken(() -> "anonymous");

  /** No token. */
  public static final ConsulToken NONE = new ConsulToken(() -> "");

  private final Supplier<String> secret;

  private ConsulToken(Supplier<String> secret) {
    this.secret = secret;
  }

  /**
   * The token with this secret ID.
   *
   * @throws IllegalArgumentException if it is not a valid header value; the message omits the
   *     secret
   */
  public static ConsulToken of(String secret) {
    if (secret.isEmpty() || secret.chars().anyMatch(c -> c <= ' ' || c > '~')) {
      throw new IllegalArgumentException("an ACL token must be printable ASCII without spaces");
    }
    return new ConsulToken(() -> secret);
  }

  /**
   * A token that can be rotated: each request uses the supplier's current one.
   *
   * @param current is called by many threads; it must be fast and must not throw
   */
  public static ConsulToken following(Supplier<ConsulToken> current) {
    requireNonNull(current, "current");
    return new ConsulToken(() -> current.get().secret());
  }

  /**
   * The token that a registry has for a service, which is {@link #NONE} if it has none. After the
   * service is deregistered it stays the last one, for the removal from Consul.
   */
  public static ConsulToken ofService(ServiceRegistry registry, String id) {
    AtomicReference<String> last = new AtomicReference<>("");
    Supplier<String> current =
        () -> {
          registry
              .service(id)
              .ifPresent(service -> last.set(service.token().map(ServiceToken::secret).orElse("")));
          return requireNonNull(last.get());
        };
    last.set(current.get());
    return new ConsulToken(current);
  }

  /** Whether this is a token, unlike {@link #NONE}. */
  public boolean isPresent() {
    return !secret().isEmpty();
  }

  /** The secret ID, for the header only; empty for {@link #NONE}. */
  public String secret() {
    return secret.get();
  }

  @Override
  public String toString() {
    return isPresent() ? "ConsulToken[hidden]" : "ConsulToken[none]";
  }
}
