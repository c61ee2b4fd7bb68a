package io.paceline.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** Tests what an application logs about its address, on a host of its own. */
@Interop
class AddressLogInteropTest {
  static final class Orders {
    private Orders() {}

    public static void main(String[] arguments) throws InterruptedException {
      new SpringApplicationBuilder(StarterPropertiesTest.App.class)
          .web(WebApplicationType.NONE)
          .properties(
              "spring.application.name=orders",
              "paceline.registration.port=80",
              StarterPropertiesTest.KEY)
          .run(arguments);
      new CountDownLatch(1).await();
    }
  }

  @Test
  void the_address_is_logged_again_when_it_changes() throws IOException {
    try (var host = new IsolatedHost();
        var router = new IsolatedHost()) {
      host.connect(router, "nat");
      host.ip("addr add 192.168.2.15/24 dev nat");
      host.ip("route add default via 192.168.2.1");
      host.connect(router, "lan");
      host.ip("addr add 10.9.0.2/24 dev lan");

      ChildProcess orders = host.start(IsolatedHost.java(Orders.class));
      orders.awaitOutput("callers reach orders at 192.168.2.15:80");
      assertThat(orders.output()).contains("but paceline.join is not");

      host.ip("link del nat");
      host.ip("route add default via 10.9.0.1");
      orders.awaitOutput("callers reach orders at 10.9.0.2:80");
      assertThat(orders.output()).containsOnlyOnce("callers reach orders at 192.168.2.15:80");
    }
  }
}
