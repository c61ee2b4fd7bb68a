package app;

import io.quarkus.rest.client.reactive.QuarkusRestClientBuilder;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Calls services through the REST client and Stork. */
@Path("/")
public class ConsulCaller {
  @Path("/name")
  public interface Named extends Closeable {
    @GET
    String name();
  }

  @ConfigProperty(name = "quarkus.application.name")
  String name;

  @GET
  @Path("name")
  public String name() {
    return name;
  }

  @GET
  @Path("call/{service}")
  public String call(String service) throws IOException {
    URI uri = URI.create("stork://" + service);
    try (Named client = QuarkusRestClientBuilder.newBuilder().baseUri(uri).build(Named.class)) {
      return client.name();
    }
  }
}
