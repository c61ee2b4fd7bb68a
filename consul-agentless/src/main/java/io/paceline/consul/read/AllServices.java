package io.paceline.consul.read;

import com.google.gson.JsonArray;
import com.google.gson.JsonPrimitive;
import io.paceline.catalog.ServiceEntry;
import io.paceline.consul.client.BoundedInput;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ResponseReader;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.util.List;

/** All nodes and the instances of all services, from one query for Consul's node dump (ADR 34). */
final class AllServices implements CatalogPart {
  /** The dump is not buffered, so it may be this many times as long as another response. */
  private static final long LENGTH_FACTOR = 4;

  private final ServerGroup servers;

  private String datacenter = "";
  private List<ServiceEntry> previous = List.of();

  AllServices(ServerGroup servers) {
    this.servers = servers;
  }

  @Override
  public List<String> path() {
    return List.of("internal", "ui", "nodes");
  }

  @Override
  public Result read(ConsulAddress server, ConsulRequest request, Cancellation cancellation)
      throws ConsulException {
    NodeDump dump = new NodeDump(datacenter(server, cancellation), previous);
    ConsulResponse response = servers.stream(server, request.toWire(), cancellation, into(dump));
    if (!response.isSuccess()) {
      throw ServerGroup.refusal(server, request, response);
    }
    if (!request.query().containsKey("stale") && !response.headers().knownLeader().orElse(true)) {
      // This endpoint falls back to a stale read where the others fail.
      throw new ConsulException(Kind.SERVER_ERROR, server + " has no leader");
    }
    if (dump.entries().isEmpty()) { // every datacenter has the service "consul"
      throw new ConsulException(Kind.DENIED, "the token may read no service");
    }
    previous = dump.entries();
    return new Result(response.headers(), dump.entries(), dump.nodes());
  }

  private ResponseReader<ConsulResponse> into(NodeDump dump) {
    int bytesMax = servers.config().bodyBytesMax();
    return (status, headers, body) -> {
      if (status != 200) {
        return ConsulResponse.reader(bytesMax).read(status, headers, body);
      }
      dump.read(new BoundedInput(body, LENGTH_FACTOR * bytesMax));
      return new ConsulResponse(status, "", ConsulResponse.Headers.parse(headers::get));
    };
  }

  /** The dump lacks it. Servers list datacenters by distance, so their own comes first. */
  private String datacenter(ConsulAddress server, Cancellation cancellation)
      throws ConsulException {
    if (datacenter.isEmpty()) {
      ConsulRequest request =
          ConsulRequest.get(servers.requestDeadline(), "catalog", "datacenters");
      if (servers.at(server, request, cancellation).json() instanceof JsonArray all
          && !all.isEmpty()
          && all.get(0) instanceof JsonPrimitive own) {
        datacenter = own.getAsString();
      }
    }
    return datacenter;
  }
}
