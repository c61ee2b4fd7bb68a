package com.example.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.example.shop.ShopApplication;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

/** Runs the guide's clients without Paceline. Spring's static addresses are the old registry. */
class RollbackTest {
  private HttpServer stock;

  @BeforeEach
  void startStock() throws IOException {
    stock = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    stock.createContext(
        "/reservations",
        exchange -> {
          try (exchange) {
            String item = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(("reserved " + item).getBytes(UTF_8));
          }
        });
    stock.start();
  }

  @AfterEach
  void stopStock() {
    stock.stop(0);
  }

  @Test
  void an_interface_client_calls_an_instance_of_the_old_registry() {
    try (var context = startDisabled(CheckoutApplication.class)) {
      assertEquals(
          "reserved book", context.getBean(CheckoutApplication.Stock.class).reserve("book"));
    }
  }

  @Test
  void a_rest_client_calls_an_instance_of_the_old_registry() {
    try (var context = startDisabled(ShopApplication.class)) {
      var request = context.getBean(RestClient.class).post().uri("http://stock/reservations");
      assertEquals("reserved book", request.body("book").retrieve().body(String.class));
    }
  }

  private ConfigurableApplicationContext startDisabled(Class<?> application) {
    return new SpringApplicationBuilder(application)
        .web(WebApplicationType.NONE)
        .run(
            "--paceline.enabled=false",
            "--spring.http.serviceclient.stock.base-url=http://stock",
            "--spring.cloud.discovery.client.simple.instances.stock[0].uri=http://127.0.0.1:"
                + stock.getAddress().getPort());
  }
}
