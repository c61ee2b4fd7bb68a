package io.paceline.consul;

import java.util.List;

/** The instances of one service, from {@code /v1/health/service/:name}. */
record OneService(String name, ServerGroup servers, SnapshotPublisher publisher)
    implements CatalogPart {
  @Override
  public List<String> path() {
    return List.of("health", "service", name);
  }

  @Override
  public Result read(ConsulAddress server, ConsulRequest request, Cancellation cancellation)
      throws ConsulException {
    ConsulResponse response = servers.at(server, request, cancellation);
    return new Result(response.headers(), HealthAnswer.parse(response.json()));
  }

  @Override
  public void publish(Result result, Cancellation cancellation) {
    publisher.publish(name, result.entries(), () -> !cancellation.isCancelled());
  }
}
