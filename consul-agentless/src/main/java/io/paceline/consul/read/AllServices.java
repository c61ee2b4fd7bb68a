package io.paceline.consul.read;

import com.google.gson.JsonArray;
import com.google.gson.JsonPrimitive;
import io.paceline.consul.client.BoundedInput;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ResponseReader;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.client.WireRequest;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulToken;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The instances of all services, from one query for Consul's node dump (ADR 34). */
public final class AllServices implements CatalogPart {
  private static final Logger log = LoggerFactory.getLogger(AllServices.class);

  /** The dump is not buffered, so it may be this many times as long as another response. */
  private static final long LENGTH_FACTOR = 4;

  private final ServerGroup servers;
  private final SnapshotPublisher publisher;
  private final ConsulNames names;

  private String datacenter = "";
  private Set<String> listed = Set.of();
  private boolean defaultDeny; // as of the last response
  private boolean warned;

  public AllServices(ServerGroup servers, SnapshotPublisher publisher, ConsulNames names) {
    this.servers = servers;
    this.publisher = publisher;
    this.names = names;
  }

  @Override
  public List<String> path() {
    return List.of("internal", "ui", "nodes");
  }

  @Override
  public Result read(ConsulAddress server, ConsulRequest request, Cancellation cancellation)
      throws ConsulException {
    try {
      NodeDump dump = new NodeDump(datacenter(server, cancellation), publisher.current());
      ConsulResponse response = servers.stream(server, toWire(request), cancellation, into(dump));
      defaultDeny = response.headers().defaultDeny();
      if (!response.isSuccess()) {
        throw ServerGroup.refusal(server, request, response);
      }
      if (!request.query().containsKey("stale") && !response.headers().knownLeader().orElse(true)) {
        // This endpoint falls back to a stale read where the others fail.
        throw new ConsulException(Kind.SERVER_ERROR, server + " has no leader");
      }
      if (dump.services().isEmpty()) { // every datacenter has the service "consul"
        throw new ConsulException(Kind.DENIED, "the token may read no service");
      }
      listed = dump.services();
      return new Result(response.headers(), dump.entries());
    } catch (ConsulException e) {
      if (e.kind() != Kind.CANCELLED) {
        warn(String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }

  /**
   * Consul reports filtering by ACLs only if the request has a token, so the anonymous one is sent.
   * Not under a default policy of deny: reading may depend on the server's default token there.
   */
  private WireRequest toWire(ConsulRequest request) {
    WireRequest wire = request.toWire();
    return hasToken() || defaultDeny ? wire : wire.withToken(ConsulToken.ANONYMOUS);
  }

  private boolean hasToken() {
    return servers.config().token().isPresent();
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
      ConsulResponse response = servers.at(server, request, cancellation);
      defaultDeny = response.headers().defaultDeny();
      if (response.json() instanceof JsonArray all
          && !all.isEmpty()
          && all.get(0) instanceof JsonPrimitive own) {
        datacenter = own.getAsString();
      }
    }
    return datacenter;
  }

  /**
   * Instances before names: gossip's instances of a new name are shown until Consul's replace them.
   */
  @Override
  public void publish(Result result, Cancellation cancellation) {
    if (cancellation.isCancelled()) {
      return;
    }
    publisher.publishAll(result.entries());
    listed.forEach(names::add);
    if (result.headers().filteredByAcls()) {
      warn("the token may not read all services and nodes");
    } else if (!hasToken() && result.headers().defaultDeny()) {
      warn("ACLs deny by default and may hide services; configure a token");
    } else {
      names.onWholeList(listed);
      warned = false;
    }
  }

  /** Once for each outage. */
  private void warn(String cause) {
    if (!warned) {
      warned = true;
      String effect =
          names.isComplete()
              ? "the last known instances are served"
              : "only shared services are answered from gossip";
      log.warn(
          "could not read all Consul services; retrying, and until then {}: {}", effect, cause);
    }
  }
}
