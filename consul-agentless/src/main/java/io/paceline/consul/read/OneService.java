package io.paceline.consul.read;

import io.paceline.catalog.ServiceEntry;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.mapping.HealthAnswer;
import io.paceline.consul.status.ConsulException;
import java.util.List;
import java.util.regex.Pattern;

/** The instances of one service, from {@code /v1/health/service/:name}. */
record OneService(String name, ServerGroup servers) implements CatalogPart {
  private static final String NO_NODE = "_none";
  private static final Pattern PATH_SEGMENT = Pattern.compile("(?!\\.\\.?$)[ -~&&[^/]]{1,255}");

  /** Whether a request can name the service. Servers redirect or reject other paths. */
  static boolean canRead(String name) {
    return PATH_SEGMENT.matcher(name).matches();
  }

  @Override
  public List<String> path() {
    return List.of("health", "service", name);
  }

  @Override
  public Result read(ConsulAddress server, ConsulRequest request, Cancellation cancellation)
      throws ConsulException {
    // With "near", a server does not use its streaming backend. That one may get its data from
    // another server, never reports a leader, and does not say what ACLs have filtered.
    ConsulResponse response = servers.at(server, request.with("near", NO_NODE), cancellation);
    List<ServiceEntry> entries = HealthAnswer.parse(response.body());
    return new Result(
        response.headers(), entries, entries.stream().map(ServiceEntry::node).toList());
  }
}
