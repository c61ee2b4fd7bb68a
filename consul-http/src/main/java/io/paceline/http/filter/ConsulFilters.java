package io.paceline.http.filter;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Weights;
import io.paceline.gossip.cluster.Member;
import io.paceline.http.json.ConsulJson;
import io.paceline.http.json.HealthEntry;
import io.paceline.http.json.ShownCheck;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpProblem;
import java.util.function.Predicate;

/** The fields that {@code ?filter=} accepts for each response type, under Consul's names. */
public final class ConsulFilters {
  public static final FilterSchema<NodeEntry> NODE =
      FilterSchema.<NodeEntry>builder()
          .text("ID", node -> node.id().orElse(""))
          .text("Node", NodeEntry::name)
          .text("Address", NodeEntry::address)
          .text("Datacenter", NodeEntry::datacenter)
          .map("TaggedAddresses", ConsulJson::nodeAddresses)
          .map("Meta", NodeEntry::meta)
          .build();

  private static final FilterSchema<Weights> WEIGHTS =
      FilterSchema.<Weights>builder()
          .number("Passing", Weights::passing)
          .number("Warning", Weights::warning)
          .build();

  public static final FilterSchema<ServiceInstance> SERVICE =
      FilterSchema.<ServiceInstance>builder()
          .text("Kind", service -> "")
          .text("ID", ServiceInstance::id)
          .text("Service", ServiceInstance::service)
          .texts("Tags", ServiceInstance::tags)
          .text("Address", instance -> instance.address().orElse(""))
          .map("Meta", ServiceInstance::meta)
          .number("Port", ServiceInstance::port)
          .part("Weights", ServiceInstance::weights, WEIGHTS)
          .flag("EnableTagOverride", ServiceInstance::enableTagOverride)
          .build();

  public static final FilterSchema<ShownCheck> CHECK =
      FilterSchema.<ShownCheck>builder()
          .text("Node", ShownCheck::node)
          .text("CheckID", check -> check.check().id())
          .text("Name", check -> check.check().name())
          .text("Status", check -> check.check().status().text())
          .text("Notes", check -> check.check().notes())
          .text("Output", check -> check.check().output())
          .text("ServiceID", ShownCheck::serviceId)
          .text("ServiceName", ShownCheck::serviceName)
          .texts("ServiceTags", ShownCheck::serviceTags)
          .text("Type", check -> check.check().type())
          .build();

  public static final FilterSchema<HealthEntry> HEALTH =
      FilterSchema.<HealthEntry>builder()
          .part("Node", health -> health.entry().node(), NODE)
          .part("Service", health -> health.entry().instance(), SERVICE)
          .any("Checks", HealthEntry::checks, CHECK)
          .build();

  /** The flat form of {@code /v1/catalog/service}. */
  public static final FilterSchema<ServiceEntry> CATALOG_SERVICE =
      FilterSchema.<ServiceEntry>builder()
          .part("", ServiceEntry::node, NODE)
          .map("NodeMeta", entry -> entry.node().meta())
          .text("ServiceKind", entry -> "")
          .text("ServiceID", entry -> ConsulJson.idAtNode(entry.instance()))
          .text("ServiceName", entry -> entry.instance().service())
          .texts("ServiceTags", entry -> entry.instance().tags())
          .text("ServiceAddress", entry -> entry.instance().address().orElse(""))
          .map("ServiceMeta", entry -> entry.instance().meta())
          .number("ServicePort", entry -> entry.instance().port())
          .part("ServiceWeights", entry -> entry.instance().weights(), WEIGHTS)
          .flag("ServiceEnableTagOverride", entry -> entry.instance().enableTagOverride())
          .build();

  public static final FilterSchema<Member> MEMBER =
      FilterSchema.<Member>builder()
          .text("Name", Member::name)
          .text("Addr", member -> member.address().getAddress().getHostAddress())
          .number("Port", member -> member.address().getPort())
          .map("Tags", Member::tags)
          .number("Status", member -> ConsulJson.statusCode(member.status()))
          .build();

  private ConsulFilters() {}

  /** The request's filter. Without one, everything matches. */
  public static <T> Predicate<T> of(HttpCall call, FilterSchema<T> schema) {
    String filter = call.parameter("filter").orElse("");
    if (filter.isEmpty()) {
      return record -> true;
    }
    try {
      return schema.compile(filter);
    } catch (FilterException e) {
      throw new HttpProblem(
          500, "Failed to create boolean expression evaluator: " + e.getMessage()); // Consul's
    }
  }
}
