package io.paceline.spring;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;
import reactor.netty.http.client.HttpClient;
import reactor.netty.tcp.SslProvider;

/**
 * Wraps the application's Reactor Netty TLS settings to send and verify a {@link TlsName}.
 * Immutable.
 */
final class ReactorNettyTls extends SslContext implements Consumer<SslHandler> {
  /*
   * Reactor Netty's own setting for the server name is not enough: the JDK would also accept a
   * certificate for the engine's peer host. The key of a connection pool includes the hash codes of
   * the context and of the handler's configurator. This object is both, so calls to the same name
   * share their connections, and calls to different names do not.
   */

  private final SslProvider settings;
  private final TlsName name;

  private ReactorNettyTls(SslProvider settings, TlsName name) {
    this.settings = settings;
    this.name = name;
  }

  /** Returns a copy of the client that uses {@code name} for SNI and certificate verification. */
  static HttpClient named(HttpClient client, TlsName name) {
    HttpClient secure = client.configuration().isSecure() ? client : client.secure();
    ReactorNettyTls tls =
        new ReactorNettyTls(requireNonNull(secure.configuration().sslProvider()), name);
    return client.secure(SslProvider.builder().sslContext(tls).handlerConfigurator(tls).build());
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
    SSLEngine engine = settings.getSslContext().newEngine(allocator, name.forPeer(host), port);
    engine.setSSLParameters(name.withServerName(engine.getSSLParameters(), host));
    return engine;
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return settings.getSslContext().newEngine(allocator);
  }

  @Override
  public void accept(SslHandler handler) {
    settings.configure(handler);
  }

  @Override
  public boolean isClient() {
    return true;
  }

  @Override
  public List<String> cipherSuites() {
    return settings.getSslContext().cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // required by Netty's method signature
  public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return settings.getSslContext().applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return settings.getSslContext().sessionContext();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ReactorNettyTls that
        && settings.equals(that.settings)
        && name.equals(that.name);
  }

  @Override
  public int hashCode() {
    return Objects.hash(settings, name);
  }
}
