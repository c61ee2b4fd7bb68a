package io.paceline.quarkus;

import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.adapter.ServiceChoosers;
import io.paceline.testing.fakes.AdapterContract;
import io.smallrye.stork.Stork;
import jakarta.ws.rs.client.Client;
import jakarta.ws.rs.client.ClientBuilder;
import jakarta.ws.rs.client.ClientRequestFilter;
import jakarta.ws.rs.client.Entity;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.X509TrustManager;
import org.jboss.resteasy.reactive.client.api.QuarkusRestClientProperties;
import org.jboss.resteasy.reactive.client.impl.UniInvoker;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Runs Quarkus's REST client without Quarkus. {@code QuarkusIT} tests a complete application. */
class QuarkusContractTest extends AdapterContract {
  private final CalledServices services =
      new CalledServices(new ServiceChoosers(this::chooser), HOSTS);
  private @Nullable Client client;

  /** Builds the client on first use, after the test has chosen its connect timeout. */
  private synchronized Client client() {
    if (client == null) {
      client =
          ClientBuilder.newBuilder()
              .trustStore(trustStore())
              .connectTimeout(connectTimeout.toMillis(), TimeUnit.MILLISECONDS)
              .build()
              .register(new ChooserFilter(() -> services), ChooserFilter.PRIORITY);
    }
    return client;
  }

  @BeforeAll
  static void startStork() {
    Stork.initialize();
  }

  @AfterAll
  static void stopStork() {
    Stork.shutdown();
  }

  @AfterEach
  void closeClient() {
    client().close();
  }

  @Override
  protected Future<String> send(Request request) {
    String url =
        request.host().contains(":") ? request.url() : request.url().replaceFirst("http", "stork");
    ClientRequestFilter routing = it -> it.setProperty(Routing.class.getName(), request.routing());
    return client()
        .target(URI.create(url))
        .register(routing, 0)
        .property(QuarkusRestClientProperties.READ_TIMEOUT, request.timeout().toMillis())
        .request()
        .rx(UniInvoker.class)
        .method("POST", Entity.text(BODY), Response.class)
        .emitOn(read -> new Thread(read).start())
        .map(QuarkusContractTest::body)
        .subscribeAsCompletionStage();
  }

  private static KeyStore trustStore() {
    try {
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      X509TrustManager trust = (X509TrustManager) trust().getTrustManagers()[0];
      store.setCertificateEntry("ca", trust.getAcceptedIssuers()[0]);
      return store;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String body(Response response) {
    String body = response.readEntity(String.class);
    if (response.getStatus() != 200) {
      throw new IllegalStateException(body);
    }
    return body;
  }

  /** Vert.x sends an SNI name without a dot only if its {@code forceSni} option is set. */
  @Override
  protected boolean sendsServerNamesWithoutDot() {
    return false;
  }
}
