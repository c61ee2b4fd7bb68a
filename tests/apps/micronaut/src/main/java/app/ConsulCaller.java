package app;

import io.micronaut.context.annotation.Value;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.client.HttpClientRegistry;
import io.micronaut.http.client.HttpVersionSelection;
import io.micronaut.runtime.Micronaut;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;

/** Calls services through the client that {@code @Client(id = service)} would inject. */
@Controller(produces = MediaType.TEXT_PLAIN)
public class ConsulCaller {
  private final String name;
  private final HttpClientRegistry<?> clients;

  ConsulCaller(@Value("${micronaut.application.name}") String name, HttpClientRegistry<?> clients) {
    this.name = name;
    this.clients = clients;
  }

  @Get("/name")
  String name() {
    return name;
  }

  @Get("/call/{service}")
  @ExecuteOn(TaskExecutors.BLOCKING)
  String call(String service) {
    return clients
        .getClient((HttpVersionSelection) null, service, null)
        .toBlocking()
        .retrieve("/name");
  }

  public static void main(String[] args) {
    Micronaut.run(ConsulCaller.class, args);
  }
}
