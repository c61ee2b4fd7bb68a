package io.paceline.quarkus;

import io.paceline.catalog.adapter.ServiceChoosers;
import io.paceline.catalog.selection.Routing;
import io.paceline.testing.fakes.AdapterContract;
import io.smallrye.stork.Stork;
import jakarta.ws.rs.client.Client;
import jakarta.ws.rs.client.ClientBuilder;
import jakarta.ws.rs.client.ClientRequestFilter;
import jakarta.ws.rs.client.Entity;
import jakarta.ws.rs.core.Response;
import java.net.URI;
import java.util.concurrent.Future;
import org.jboss.resteasy.reactive.client.api.QuarkusRestClientProperties;
import org.jboss.resteasy.reactive.client.impl.UniInvoker;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;

/** Runs Quarkus's REST client without Quarkus. {@code QuarkusIT} has a whole application. */
class QuarkusContractTest extends AdapterContract {
  private static final String VERIFIES_THE_ADDRESS =
      "Quarkus connects to the host that it verifies, so TLS verifies the instance's address";

  private final CalledServices services =
      new CalledServices(catalog.front(), new ServiceChoosers(this::chooser));
  private final Client client =
      ClientBuilder.newClient().register(new ChooserFilter(() -> services), ChooserFilter.PRIORITY);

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
    client.close();
  }

  /** The scheme marks a service, so its name needs no domain. */
  @Override
  protected Future<String> send(Request request) {
    String url =
        request.host().contains(":")
            ? request.url()
            : "stork://" + request.host().replace("." + DOMAIN, "") + request.path();
    ClientRequestFilter routing = it -> it.setProperty(Routing.class.getName(), request.routing());
    return client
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

  private static String body(Response response) {
    String body = response.readEntity(String.class);
    if (response.getStatus() != 200) {
      throw new IllegalStateException(body);
    }
    return body;
  }

  @Test
  @Override
  @Disabled("a request that Quarkus has got cannot be taken back, so it waits for its timeout")
  protected void a_call_waits_for_the_last_host_until_it_is_withdrawn() {}

  @Test
  @Override
  @Disabled("an alias is a property of the application, so QuarkusIT tests it")
  protected void a_service_with_any_other_name_can_be_called() {}

  @Test
  @Override
  @Disabled(VERIFIES_THE_ADDRESS)
  protected void tls_sends_and_verifies_the_name_of_the_service() {}

  @Test
  @Override
  @Disabled(VERIFIES_THE_ADDRESS)
  protected void tls_accepts_a_wildcard_for_the_domain() {}

  @Test
  @Override
  @Disabled(VERIFIES_THE_ADDRESS)
  protected void tls_uses_the_alias_although_the_address_is_a_host_name() {}

  @Test
  @Override
  @Disabled(VERIFIES_THE_ADDRESS)
  protected void tls_rejects_a_certificate_for_the_address_of_the_instance() {}

  @Test
  @Override
  @Disabled(VERIFIES_THE_ADDRESS)
  protected void a_call_that_meets_a_wrong_certificate_is_retried_and_ejects() {}
}
