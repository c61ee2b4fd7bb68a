package io.paceline.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.paceline.catalog.balancer.NoInstanceException;
import io.paceline.testing.fakes.ScriptedHttpServer;
import java.net.http.HttpClient;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;

/** The rules of calls that need other properties than those of the contract. */
class CalledServiceTest {
  private static ConfigurableApplicationContext caller;

  @BeforeAll
  static void start() {
    caller = run("paceline.discovery.verify-instance-address=true");
  }

  @AfterAll
  static void stop() {
    caller.close();
  }

  @Test
  void a_call_says_that_the_catalog_does_not_know_the_service() {
    try (var unjoined = run("paceline.join=127.0.0.1:1")) {
      assertThatThrownBy(
              () ->
                  client(unjoined)
                      .build()
                      .get()
                      .uri("http://billing/")
                      .retrieve()
                      .toBodilessEntity())
          .isInstanceOf(ResourceAccessException.class)
          .hasMessageContaining("the instances of billing are not known")
          .hasCauseInstanceOf(NoInstanceException.class);
    }
  }

  @Test
  void code_that_only_asks_for_an_instance_gets_none_and_no_exception() {
    assertThat(caller.getBean(LoadBalancerClient.class).choose("billing")).isNull();
  }

  @Test
  void a_property_makes_https_verify_the_address_of_the_instance() throws Exception {
    X509Bundle certificate =
        new CertificateBuilder()
            .subject("CN=server")
            .addSanIpAddress("127.0.0.1")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(
        certificate.toKeyManagerFactory().getKeyManagers(),
        certificate.toTrustManagerFactory().getTrustManagers(),
        null);
    RestClient client =
        client(caller)
            .requestFactory(
                new JdkClientHttpRequestFactory(HttpClient.newBuilder().sslContext(tls).build()))
            .build();
    try (var server = new ScriptedHttpServer("a", "127.0.0.1", tls.getServerSocketFactory())) {
      caller.getBean(PacelineLifecycle.class).paceline().register("orders", server.port());
      assertThat(client.get().uri("https://orders/").retrieve().body(String.class)).isEqualTo("a");
    }
  }

  @Test
  void an_invalid_domain_fails_the_start() {
    assertThatThrownBy(() -> run("paceline.discovery.domains=*.example.com").close())
        .hasMessageContaining("be a host name");
  }

  private static RestClient.Builder client(ConfigurableApplicationContext application) {
    return application.getBean("balancedRestClient", RestClient.Builder.class).clone();
  }

  private static ConfigurableApplicationContext run(String... properties) {
    return SpringContract.application(ClientsContractTest.Builders.class)
        .properties(properties)
        .run("--spring.main.web-application-type=none");
  }
}
