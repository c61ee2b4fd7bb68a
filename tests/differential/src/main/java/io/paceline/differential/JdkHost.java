package io.paceline.differential;

import io.paceline.httpclient.DiscoveryHttpClient;
import io.paceline.testing.differential.ClientSettings;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Order;
import io.paceline.testing.differential.Side;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;

/** The JDK {@link HttpClient}, which has no pool limit, retry setting or filters. */
public final class JdkHost implements Host {
  @Override
  public Client open(Side side, Deployment deployment) {
    ClientSettings settings = deployment.settings();
    HttpClient bare = Transports.jdk(deployment);
    HttpClient client =
        side == Side.PLAIN ? bare : DiscoveryHttpClient.wrap(bare, deployment.catalog());
    return order -> {
      HttpRequest.Builder request =
          request(deployment.url(side, order), order).timeout(settings.timeout());
      if (settings.filter()) {
        request.header(Order.FILTER_HEADER, "yes");
      }
      return settings.async()
          ? client.sendAsync(request.build(), BodyHandlers.ofString()).get().body()
          : client.send(request.build(), BodyHandlers.ofString()).body();
    };
  }

  static HttpRequest.Builder request(String url, Order order) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
    return order.isGet()
        ? request
        : request.POST(
            order.body().isEmpty()
                ? BodyPublishers.noBody()
                : BodyPublishers.ofString(order.body()));
  }
}
