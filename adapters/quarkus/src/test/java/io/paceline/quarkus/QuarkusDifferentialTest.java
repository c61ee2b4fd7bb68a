package io.paceline.quarkus;

import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.ServiceHosts;
import io.paceline.catalog.balancer.adapter.ServiceChoosers;
import io.paceline.testing.differential.ClientSettings;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.DifferentialContract;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Order;
import io.paceline.testing.differential.Side;
import io.smallrye.stork.Stork;
import io.smallrye.stork.api.ServiceDefinition;
import io.smallrye.stork.servicediscovery.staticlist.StaticConfiguration;
import jakarta.ws.rs.client.ClientBuilder;
import jakarta.ws.rs.client.ClientRequestFilter;
import jakarta.ws.rs.client.Entity;
import java.security.KeyStore;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.context.spi.ContextManagerProvider;
import org.jboss.resteasy.reactive.client.api.QuarkusRestClientProperties;

/**
 * This test is not in {@code tests/differential}, because Quarkus and Spring need different Netty
 * versions.
 */
class QuarkusDifferentialTest extends DifferentialContract {
  QuarkusDifferentialTest() {
    super(List.of(QuarkusHost.class));
  }

  /**
   * Runs the REST client with either Stork's round robin or Paceline. Registers Paceline's filter
   * manually, as Quarkus would.
   */
  public static final class QuarkusHost implements Host {
    @Override
    public Client open(Side side, Deployment deployment) throws Exception {
      // Initialize eagerly, as Quarkus does at startup. Otherwise, concurrent first calls fail.
      ContextManagerProvider.instance();
      Stork.initialize();
      deployment.closeLater(Stork::shutdown);
      var client = builder(deployment).build();
      deployment.closeLater(client::close);
      if (side == Side.PLAIN) {
        List<String> addresses =
            deployment.instances().stream()
                .map(it -> it.address().orElseThrow() + ":" + it.port())
                .toList();
        var list = new StaticConfiguration().withAddressList(String.join(",", addresses));
        Stork.getInstance().defineIfAbsent(Deployment.SERVICE, ServiceDefinition.of(list));
      } else {
        var choosers =
            new ServiceChoosers(name -> ServiceChooser.builder(deployment.catalog(), name).build());
        var services = new CalledServices(choosers, ServiceHosts.DEFAULT);
        client.register(new ChooserFilter(() -> services), ChooserFilter.PRIORITY);
      }
      if (deployment.settings().filter()) {
        ClientRequestFilter filter = it -> it.getHeaders().add(Order.FILTER_HEADER, "yes");
        client.register(filter);
      }
      var target = client.target(deployment.url().replaceFirst("http", "stork"));
      return order -> {
        var request = target.path(order.path()).request();
        return order.body().isEmpty()
            ? request.method(order.method(), String.class)
            : request.method(order.method(), Entity.text(order.body()), String.class);
      };
    }

    private static ClientBuilder builder(Deployment deployment) throws Exception {
      ClientSettings settings = deployment.settings();
      KeyStore trusted = KeyStore.getInstance("JKS");
      trusted.load(null, null);
      trusted.setCertificateEntry("ca", deployment.trust().getAcceptedIssuers()[0]);
      return ClientBuilder.newBuilder()
          .trustStore(trusted)
          .connectTimeout(settings.connectTimeout().toMillis(), TimeUnit.MILLISECONDS)
          .readTimeout(settings.timeout().toMillis(), TimeUnit.MILLISECONDS)
          .property(QuarkusRestClientProperties.CONNECTION_POOL_SIZE, settings.poolLimit());
    }
  }
}
