package io.paceline.spring;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.springframework.util.ConcurrentLruCache;

/**
 * The application's TLS sockets for {@code HttpsURLConnection}, with a {@link TlsName}. Immutable.
 */
final class UrlConnectionTls extends SSLSocketFactory {
  private record Key(SSLSocketFactory sockets, TlsName name) {}

  private static final int FACTORIES_MAX = 1_024;

  /** The JDK reuses a connection only for the identical factory. */
  private static final ConcurrentLruCache<Key, SSLSocketFactory> factories =
      new ConcurrentLruCache<>(FACTORIES_MAX, UrlConnectionTls::new);

  private final SSLSocketFactory sockets;
  private final TlsName name;

  private UrlConnectionTls(Key key) {
    this.sockets = key.sockets();
    this.name = key.name();
  }

  /** Returns a factory like the given one, whose sockets send and verify the name. */
  static SSLSocketFactory named(SSLSocketFactory sockets, TlsName name) {
    return factories.get(new Key(sockets, name));
  }

  /** The JDK calls this method, because the factory makes no unconnected sockets. */
  @Override
  public Socket createSocket(Socket connected, String host, int port, boolean autoClose)
      throws IOException {
    SSLSocket socket =
        (SSLSocket) sockets.createSocket(connected, name.forPeer(host), port, autoClose);
    SSLParameters parameters = name.withServerName(socket.getSSLParameters(), host);
    parameters.setEndpointIdentificationAlgorithm("HTTPS"); // or the JDK may check the URL's host
    socket.setSSLParameters(parameters);
    return socket;
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw onlyLayered();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    throw onlyLayered();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    throw onlyLayered();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    throw onlyLayered();
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return sockets.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return sockets.getSupportedCipherSuites();
  }

  private static SocketException onlyLayered() {
    return new SocketException("this factory adds TLS only to a connected socket");
  }
}
