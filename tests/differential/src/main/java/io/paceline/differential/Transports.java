package io.paceline.differential;

import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.paceline.testing.differential.ClientSettings;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.HarnessThreads;
import java.io.UncheckedIOException;
import javax.net.ssl.SSLException;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.util.Timeout;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;

/** Applies a workload's settings to the HTTP libraries that several hosts use. */
final class Transports {
  private Transports() {}

  static java.net.http.HttpClient jdk(Deployment deployment) {
    return java.net.http.HttpClient.newBuilder()
        .version(java.net.http.HttpClient.Version.HTTP_1_1)
        .executor(HarnessThreads.CLIENTS)
        .sslContext(deployment.tls())
        .connectTimeout(deployment.settings().connectTimeout())
        .build();
  }

  static JdkClientHttpRequestFactory jdkForSpring(Deployment deployment) {
    var factory = new JdkClientHttpRequestFactory(jdk(deployment));
    factory.setReadTimeout(deployment.settings().timeout());
    return factory;
  }

  /**
   * Creates an Apache client with automatic retries disabled. By default, it retries one second
   * after a 503, even for a POST.
   */
  static CloseableHttpClient apache(Deployment deployment) {
    ClientSettings settings = deployment.settings();
    var timeouts =
        ConnectionConfig.custom()
            .setConnectTimeout(Timeout.of(settings.connectTimeout()))
            .setSocketTimeout(Timeout.of(settings.timeout()));
    var pool =
        PoolingHttpClientConnectionManagerBuilder.create()
            .setMaxConnPerRoute(settings.poolLimit())
            .setMaxConnTotal(ClientSettings.UNLIMITED)
            .setDefaultConnectionConfig(timeouts.build())
            .setTlsSocketStrategy(new DefaultClientTlsStrategy(deployment.tls()));
    CloseableHttpClient client =
        HttpClients.custom().setConnectionManager(pool.build()).disableAutomaticRetries().build();
    deployment.closeLater(client);
    return client;
  }

  static HttpClient reactor(Deployment deployment) {
    ClientSettings settings = deployment.settings();
    ConnectionProvider pool =
        ConnectionProvider.builder("orders")
            .maxConnections(settings.poolLimit())
            .pendingAcquireMaxCount(-1)
            .build();
    deployment.closeLater(pool::dispose);
    HttpClient client =
        HttpClient.create(pool)
            .option(
                ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) settings.connectTimeout().toMillis())
            .responseTimeout(settings.timeout());
    return trusting(client, deployment);
  }

  static HttpClient trusting(HttpClient client, Deployment deployment) {
    try {
      SslContext tls = SslContextBuilder.forClient().trustManager(deployment.trust()).build();
      return client.secure(
          spec -> spec.sslContext(tls).handshakeTimeout(deployment.settings().timeout()));
    } catch (SSLException e) {
      throw new UncheckedIOException(e);
    }
  }
}
