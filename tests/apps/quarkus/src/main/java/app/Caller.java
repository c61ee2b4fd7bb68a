package app;

import static java.util.stream.Collectors.joining;

import io.paceline.Paceline;
import io.quarkus.rest.client.reactive.QuarkusRestClientBuilder;
import io.smallrye.mutiny.Uni;
import io.smallrye.stork.Stork;
import io.vertx.core.http.HttpServerRequest;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.eclipse.microprofile.rest.client.inject.RestClient;

/**
 * Calls the "orders" service through an injected blocking client, and calls other services
 * asynchronously from the event loop.
 */
@Path("/")
public class Caller {
  @Path("/port")
  @RegisterRestClient(baseUri = "stork://orders")
  public interface Service {
    @POST
    String port(String order);

    @POST
    Uni<String> portLater(String order);
  }

  @RestClient Service orders;
  @Inject Paceline paceline;

  private final Map<String, Service> clients = new ConcurrentHashMap<>();

  @POST
  @Path("port")
  public int port(@Context HttpServerRequest request, String order) {
    return request.localAddress().port();
  }

  @GET
  @Path("call/orders")
  public String callOrders() {
    return orders.port("order");
  }

  @GET
  @Path("call/{service}")
  public Uni<String> call(String service) {
    return clients.computeIfAbsent(service, Caller::client).portLater("order");
  }

  @GET
  @Path("instances/{service}")
  public String instances(String service) {
    return Stork.getInstance().getService(service).getInstances().await().indefinitely().stream()
        .map(instance -> Integer.toString(instance.getPort()))
        .collect(joining("\n"));
  }

  @GET
  @Path("gossip")
  public boolean gossip() {
    return paceline.gossip().isPresent();
  }

  private static Service client(String service) {
    URI uri = URI.create("stork://" + service);
    return QuarkusRestClientBuilder.newBuilder().baseUri(uri).build(Service.class);
  }
}
