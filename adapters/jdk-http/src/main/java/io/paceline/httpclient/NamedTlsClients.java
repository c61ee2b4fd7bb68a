package io.paceline.httpclient;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.balancer.ServiceHosts;
import java.net.http.HttpClient;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Creates clients that connect to an instance's address but use the service's host name for SNI and
 * certificate verification.
 */
final class NamedTlsClients {
  /*
   * The JDK reads both the address and the name from a request's URI, and has no per-request
   * override. Each name therefore gets its own copy of the application's client. That also keeps a
   * connection that was verified for one name from carrying calls to another.
   *
   * The JDK accepts a certificate that matches either the server name (SNI) or the engine's peer
   * host. Both must be the service's name. Otherwise a catalog entry that points to an unrelated
   * host would pass with that host's own certificate. The client's parameters set the server name,
   * which the JDK uses only if the URI has an IP address, and NamingContext sets the peer host.
   */

  private NamedTlsClients() {}

  static boolean isIpAddress(String host) {
    return HostAndPort.of(host, 0).isIpAddress();
  }

  /** Returns a copy of {@code client} for making HTTPS calls to {@code name}. */
  static HttpClient copy(HttpClient client, String name) {
    SSLParameters parameters = client.sslParameters(); // returns a copy, so it is safe to modify
    parameters.setServerNames(ServiceHosts.serverNames(name));
    SSLContext tls = client.sslContext();
    HttpClient.Builder copy =
        HttpClient.newBuilder()
            .sslContext(
                new SSLContext(
                    new NamingContext(tls, name), tls.getProvider(), tls.getProtocol()) {})
            .sslParameters(parameters)
            .version(client.version())
            .followRedirects(client.followRedirects());
    client.connectTimeout().ifPresent(copy::connectTimeout);
    client.cookieHandler().ifPresent(copy::cookieHandler);
    client.authenticator().ifPresent(copy::authenticator);
    client.proxy().ifPresent(copy::proxy);
    client.executor().ifPresent(copy::executor);
    return copy.build();
  }

  /**
   * Uses the service name as the TLS peer host when connecting to an IP address. Host names in
   * redirects are left unchanged.
   */
  private static final class NamingContext extends SSLContextSpi {
    private final SSLContext tls;
    private final String name;

    NamingContext(SSLContext tls, String name) {
      this.tls = tls;
      this.name = name;
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
      return tls.createSSLEngine(isIpAddress(host) ? name : host, port);
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
      return tls.createSSLEngine();
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
        throws KeyManagementException {
      throw new KeyManagementException("the context belongs to the application");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
      return tls.getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
      return tls.getServerSocketFactory();
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
      return tls.getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
      return tls.getClientSessionContext();
    }

    @Override
    protected SSLParameters engineGetDefaultSSLParameters() {
      return tls.getDefaultSSLParameters();
    }

    @Override
    protected SSLParameters engineGetSupportedSSLParameters() {
      return tls.getSupportedSSLParameters();
    }
  }
}
