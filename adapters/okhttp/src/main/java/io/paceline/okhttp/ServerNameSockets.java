package io.paceline.okhttp;

import io.paceline.catalog.balancer.ServiceHosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.Interceptor;
import org.jspecify.annotations.Nullable;

/**
 * Sends the service name as the TLS server name (SNI), which the JDK omits for names without a dot.
 * Overrides {@code equals} so that OkHttp can reuse pooled connections.
 */
final class ServerNameSockets extends SSLSocketFactory {
  private static final String ONLY_LAYERED = "OkHttp adds TLS only to a connected socket";

  private final SSLSocketFactory factory;
  private final String name;

  private ServerNameSockets(SSLSocketFactory factory, String name) {
    this.factory = factory;
    this.name = name;
  }

  /** Installs this socket factory on the chain if the request needs it. */
  static Interceptor.Chain install(Interceptor.Chain chain) {
    String host = chain.request().url().host();
    SSLSocketFactory factory = chain.getSslSocketFactoryOrNull();
    X509TrustManager trust = chain.getX509TrustManagerOrNull();
    return chain.request().isHttps() && !host.contains(".") && factory != null && trust != null
        ? chain.withSslSocketFactory(new ServerNameSockets(factory, host), trust)
        : chain;
  }

  @Override
  public Socket createSocket(Socket connected, String host, int port, boolean autoClose)
      throws IOException {
    SSLSocket socket = (SSLSocket) factory.createSocket(connected, host, port, autoClose);
    if (host.equals(name)) { // a redirect may lead to another host
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(ServiceHosts.serverNames(name));
      socket.setSSLParameters(parameters);
    }
    return socket;
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException(ONLY_LAYERED);
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException(ONLY_LAYERED);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw new UnsupportedOperationException(ONLY_LAYERED);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException(ONLY_LAYERED);
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return factory.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return factory.getSupportedCipherSuites();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ServerNameSockets that
        && factory.equals(that.factory)
        && name.equals(that.name);
  }

  @Override
  public int hashCode() {
    return 31 * factory.hashCode() + name.hashCode();
  }
}
