package io.paceline.consul.internal.mapping;

import com.google.gson.JsonParseException;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.DrainCheck;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.consul.ConsulException;
import io.paceline.consul.ConsulException.Kind;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.HealthEntryJson;
import io.paceline.consul.internal.json.JsonText;
import io.paceline.consul.internal.json.ServiceJson;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes the instances in a {@code /v1/health/service/:name} response, discarding their Raft
 * indexes.
 */
public final class HealthResponse {
  private static final Logger log = LoggerFactory.getLogger(HealthResponse.class);

  /**
   * The maximum number of instances per response. This is more than DNS or a load balancer could
   * use.
   */
  public static final int MAX_INSTANCES = 100_000;

  private HealthResponse() {}

  /**
   * Parses a response from a Consul server, reading Paceline's extra properties from the service
   * metadata.
   */
  public static List<ServiceEntry> parse(String body) throws ConsulException {
    List<ServiceEntry> entries = new ArrayList<>();
    forEach(new StringReader(body), HealthEntryJson.class, json -> addIfValid(json, entries));
    return entries;
  }

  /**
   * Parses a response from a Paceline agent, reading Paceline's extra properties from their
   * dedicated fields.
   *
   * @param onNotCurrent called for each service that the agent flags as not up to date. The agent
   *     flags a service by sending an entry with no node
   */
  public static List<ServiceEntry> parseOfAgent(String body, Consumer<String> onNotCurrent)
      throws ConsulException {
    List<ServiceEntry> entries = new ArrayList<>();
    Consumer<HealthEntryJson> add =
        json -> {
          if (json.node().node().isEmpty() && !json.service().service().isEmpty()) {
            onNotCurrent.accept(json.service().service());
          } else {
            addIfValid(json, ServiceJson::toInstanceWithExtras, entries);
          }
        };
    forEach(new StringReader(body), HealthEntryJson.class, add);
    return entries;
  }

  /** Decodes a list one element at a time, so that the whole response is never in memory. */
  public static <T extends Record> void forEach(Reader body, Class<T> type, Consumer<T> action)
      throws ConsulException {
    try (JsonReader in = JsonText.reader(body)) {
      in.beginArray();
      for (int count = 0; in.hasNext(); count++) {
        if (count == MAX_INSTANCES) {
          throw new IOException("more than " + MAX_INSTANCES + " entries");
        }
        action.accept(ConsulJson.readResponse(in, type));
      }
      in.endArray();
      if (in.peek() != JsonToken.END_DOCUMENT) {
        throw new IOException("data after the list");
      }
    } catch (IOException | IllegalStateException | JsonParseException e) {
      throw new ConsulException(
          Kind.BAD_RESPONSE, "not a list of service entries: " + e.getMessage(), e);
    }
  }

  /**
   * Adds the entry, or skips it if it is invalid. Consul does little validation, and one bad
   * instance should not fail the whole response.
   */
  public static void addIfValid(HealthEntryJson json, List<ServiceEntry> entries) {
    addIfValid(json, ServiceMeta::toInstance, entries);
  }

  private static void addIfValid(
      HealthEntryJson json,
      Function<ServiceJson, InstanceBuilder> describe,
      List<ServiceEntry> entries) {
    try {
      entries.add(entry(json, describe.apply(json.service())));
    } catch (IllegalArgumentException e) {
      log.debug("ignoring an instance in Consul's catalog: {}", e.getMessage());
    }
  }

  private static ServiceEntry entry(HealthEntryJson json, InstanceBuilder described) {
    NodeEntry node = json.node().toEntry();
    List<CheckReport> checks = json.checks().stream().map(CheckJson::toReport).toList();
    return ServiceEntry.of(entry(described, checks, node).instance(), node, json.suspicion());
  }

  /**
   * Combines a Consul instance with its checks and node. The instance's {@link Origin} is kept only
   * if a member registered the node, because on other nodes any client of the Consul agent could
   * forge that metadata.
   *
   * @throws IllegalArgumentException if neither the instance nor its node has an address
   */
  public static ServiceEntry entry(
      InstanceBuilder described, List<CheckReport> checks, NodeEntry node) {
    ServiceInstance instance =
        DrainCheck.removedFrom(described.node(node.name()).checkReports(checks).build());
    if (instance.address().isEmpty() && node.address().isEmpty()) {
      throw new IllegalArgumentException(instance + " has no valid address");
    }
    boolean trusted = MemberNode.registrant(node).isPresent();
    return ServiceEntry.of(trusted ? instance : Origin.unmarked(instance), node);
  }
}
