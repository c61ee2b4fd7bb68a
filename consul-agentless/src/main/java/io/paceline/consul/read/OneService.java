package io.paceline.consul.read;

import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.mapping.HealthAnswer;
import io.paceline.consul.status.ConsulException;
import java.util.List;

/** The instances of one service, from {@code /v1/health/service/:name}. */
public record OneService(String name, ServerGroup servers, SnapshotPublisher publisher)
    implements CatalogPart {
  @Override
  public List<String> path() {
    return List.of("health", "service", name);
  }

  @Override
  public Result read(ConsulAddress server, ConsulRequest request, Cancellation cancellation)
      throws ConsulException {
    ConsulResponse response = servers.at(server, request, cancellation);
    return new Result(response.headers(), HealthAnswer.parse(response.body()));
  }

  @Override
  public void publish(Result result, Cancellation cancellation) {
    publisher.publish(name, result.entries(), () -> !cancellation.isCancelled());
  }
}
