package io.paceline.consul.client;

import io.paceline.consul.client.WireRequest.Pool;
import io.paceline.consul.config.ConsulConfig;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import jdk.net.ExtendedSocketOptions;
import org.apache.http.config.RegistryBuilder;
import org.apache.http.config.SocketConfig;
import org.apache.http.conn.socket.ConnectionSocketFactory;
import org.apache.http.conn.socket.PlainConnectionSocketFactory;
import org.apache.http.conn.ssl.NoopHostnameVerifier;
import org.apache.http.conn.ssl.SSLConnectionSocketFactory;
import org.apache.http.impl.client.CloseableHttpClient;
import org.apache.http.impl.client.HttpClients;
import org.apache.http.impl.conn.DefaultManagedHttpClientConnection;
import org.apache.http.impl.conn.PoolingHttpClientConnectionManager;
import org.apache.http.protocol.HttpContext;
import org.apache.http.ssl.SSLContexts;
import org.jspecify.annotations.Nullable;

/**
 * A pool of connections for each kind of request, so that no kind starves another. None retries a
 * request, follows a redirect, keeps a cookie, or obeys the JVM's proxy settings. They avoid
 * httpclient's default connections, which log all headers at debug level, including the token.
 */
final class ConnectionPools implements AutoCloseable {

  private static final int TOTAL_FACTOR = 3;

  /** Shorter than the 120 s after which a server closes an idle connection. */
  private static final Duration CONNECTION_LIFE = Duration.ofSeconds(90);

  private static final int BUFFER_BYTES = 8 * 1024;
  private static final Duration VALIDATE_AFTER = Duration.ofMillis(500);

  private final Map<Pool, CloseableHttpClient> clients = new EnumMap<>(Pool.class);

  ConnectionPools(ConsulConfig config) {
    for (Pool pool : Pool.values()) {
      clients.put(pool, HttpClients.createMinimal(pool(config, pool.connections())));
    }
  }

  CloseableHttpClient client(Pool pool) {
    return Objects.requireNonNull(clients.get(pool));
  }

  private static PoolingHttpClientConnectionManager pool(ConsulConfig config, int perServer) {
    PoolingHttpClientConnectionManager pool =
        new PoolingHttpClientConnectionManager(
            RegistryBuilder.<ConnectionSocketFactory>create()
                .register("http", plain())
                .register("https", tls(config))
                .build(),
            (route, settings) -> new DefaultManagedHttpClientConnection("consul", BUFFER_BYTES),
            null,
            null,
            CONNECTION_LIFE.toMillis(),
            TimeUnit.MILLISECONDS);
    pool.setDefaultMaxPerRoute(perServer);
    pool.setMaxTotal(perServer * TOTAL_FACTOR);
    pool.setDefaultSocketConfig(SocketConfig.custom().setSoKeepAlive(true).build());
    pool.setValidateAfterInactivity(Math.toIntExact(VALIDATE_AFTER.toMillis()));
    return pool;
  }

  private static PlainConnectionSocketFactory plain() {
    return new PlainConnectionSocketFactory() {
      @Override
      public Socket createSocket(@Nullable HttpContext exchange) throws IOException {
        return watched(new Socket());
      }
    };
  }

  /**
   * Enables TCP keepalive: probes start after 10 s and fail after another 15 s. A blocking query is
   * silent for a minute, so a dead host would otherwise go unnoticed that long.
   */
  private static Socket watched(Socket socket) throws IOException {
    if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
      socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 10);
      socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 5);
      socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, 3);
    }
    return socket;
  }

  /**
   * The JDK verifies the name in the server's certificate during the handshake (RFC 2818): that of
   * its address, unless another is set. httpclient would do it after that, by rules of its own.
   */
  private static SSLConnectionSocketFactory tls(ConsulConfig config) {
    SSLContext context = config.tls().orElseGet(SSLContexts::createSystemDefault);
    return new SSLConnectionSocketFactory(context, NoopHostnameVerifier.INSTANCE) {
      @Override
      public Socket createSocket(@Nullable HttpContext exchange) throws IOException {
        return watched(new Socket());
      }

      @Override
      public Socket createLayeredSocket(
          Socket socket, String host, int port, @Nullable HttpContext exchange) throws IOException {
        String name = config.tlsServerName().orElse(host);
        // A new factory for each connection, because the context may have reloaded its files.
        var secured = (SSLSocket) context.getSocketFactory().createSocket(socket, name, port, true);
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        secured.startHandshake();
        return secured;
      }
    };
  }

  @Override
  public void close() {
    for (CloseableHttpClient client : clients.values()) {
      try {
        client.close();
      } catch (IOException e) {
        // its connections are gone either way
      }
    }
  }
}
