package io.paceline.http.internal.filter;

import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Weights;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.consul.internal.json.NodeJson;
import io.paceline.consul.internal.json.ServiceJson;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import java.util.List;
import java.util.function.Predicate;

/**
 * Defines the fields that {@code ?filter=} accepts for each response type, using Consul's field
 * names.
 */
public final class ConsulFilters {
  public static final FilterSchema<NodeEntry> NODE =
      FilterSchema.<NodeEntry>builder()
          .text("ID", node -> node.id().orElse(""))
          .text("Node", NodeEntry::name)
          .text("Address", NodeEntry::address)
          .text("Datacenter", NodeEntry::dc)
          .map("TaggedAddresses", NodeJson::taggedAddresses)
          .map("Meta", NodeEntry::meta)
          .build();

  private static final FilterSchema<Weights> WEIGHTS =
      FilterSchema.<Weights>builder()
          .number("Passing", Weights::passing)
          .number("Warning", Weights::warning)
          .build();

  public static final FilterSchema<ServiceInstance> SERVICE =
      FilterSchema.<ServiceInstance>builder()
          .text("Kind", _ -> "")
          .text("ID", ServiceInstance::id)
          .text("Service", ServiceInstance::service)
          .texts("Tags", ServiceInstance::tags)
          .text("Address", instance -> instance.address().orElse(""))
          .map("Meta", ServiceInstance::meta)
          .number("Port", ServiceInstance::port)
          .part("Weights", ServiceInstance::weights, WEIGHTS)
          .flag("EnableTagOverride", ServiceInstance::enableTagOverride)
          .build();

  public static final FilterSchema<CheckJson> CHECK =
      FilterSchema.<CheckJson>builder()
          .text("Node", CheckJson::node)
          .text("CheckID", CheckJson::checkId)
          .text("Name", CheckJson::name)
          .text("Status", CheckJson::status)
          .text("Notes", CheckJson::notes)
          .text("Output", CheckJson::output)
          .text("ServiceID", CheckJson::serviceId)
          .text("ServiceName", CheckJson::serviceName)
          .texts("ServiceTags", check -> requireNonNullElse(check.serviceTags(), List.of()))
          .text("Type", check -> requireNonNullElse(check.type(), ""))
          .build();

  public static final FilterSchema<HealthEntry> HEALTH =
      FilterSchema.<HealthEntry>builder()
          .part("Node", health -> health.entry().node(), NODE)
          .part("Service", health -> health.entry().instance(), SERVICE)
          .any("Checks", HealthEntry::checks, CHECK)
          .build();

  /** The fields of the flat records that {@code /v1/catalog/service} returns. */
  public static final FilterSchema<ServiceEntry> CATALOG_SERVICE =
      FilterSchema.<ServiceEntry>builder()
          .part("", ServiceEntry::node, NODE)
          .map("NodeMeta", entry -> entry.node().meta())
          .text("ServiceKind", _ -> "")
          .text("ServiceID", entry -> ServiceJson.idAtNode(entry.instance()))
          .text("ServiceName", entry -> entry.instance().service())
          .texts("ServiceTags", entry -> entry.instance().tags())
          .text("ServiceAddress", entry -> entry.instance().address().orElse(""))
          .map("ServiceMeta", entry -> entry.instance().meta())
          .number("ServicePort", entry -> entry.instance().port())
          .part("ServiceWeights", entry -> entry.instance().weights(), WEIGHTS)
          .flag("ServiceEnableTagOverride", entry -> entry.instance().enableTagOverride())
          .build();

  /** An instance with all checks that determine its health. */
  public record HealthEntry(ServiceEntry entry, List<CheckJson> checks) {}

  private ConsulFilters() {}

  /**
   * Compiles the request's {@code ?filter=} into a predicate, which matches everything if no filter
   * is given.
   */
  public static <T> Predicate<T> of(HttpCall call, FilterSchema<T> schema) {
    String filter = call.parameter("filter").orElse("");
    if (filter.isEmpty()) {
      return _ -> true;
    }
    try {
      return schema.compile(filter);
    } catch (FilterException e) {
      throw new HttpProblem(
          // Same message as Consul.
          500, "Failed to create boolean expression evaluator: " + e.getMessage());
    }
  }
}
