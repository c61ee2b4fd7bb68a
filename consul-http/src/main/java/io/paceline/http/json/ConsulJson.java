package io.paceline.http.json;

import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.TxtAttributes;
import io.paceline.catalog.Weights;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.replication.CatalogProtocol;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Consul's JSON formats, as a Consul 1.22 agent writes them. Fields that Consul lacks, such as
 * {@code Attributes}, {@code Zone} and {@code Suspect}, appear only when set, so other instances
 * look exactly as in Consul. There is no Raft log: {@code CreateIndex} and {@code ModifyIndex} are
 * 0.
 */
public final class ConsulJson {
  private ConsulJson() {}

  public static void member(JsonWriter out, Member member) throws IOException {
    out.beginObject();
    out.name("Name").value(member.name());
    out.name("Addr").value(member.address().getAddress().getHostAddress());
    out.name("Port").value(member.address().getPort());
    Json.strings(out, "Tags", member.tags());
    out.name("Status").value(statusCode(member.status()));
    versions(out, member);
    if (member.suspect()) {
      out.name("Suspect").value(true);
    }
    out.endObject();
  }

  private static void versions(JsonWriter out, Member member) throws IOException {
    out.name("ProtocolMin").value(member.protocolVersions().min());
    out.name("ProtocolMax").value(member.protocolVersions().max());
    out.name("ProtocolCur").value(member.protocolVersions().current());
    out.name("DelegateMin").value(member.delegateVersions().min());
    out.name("DelegateMax").value(member.delegateVersions().max());
    out.name("DelegateCur").value(member.delegateVersions().current());
  }

  /** Serf's numbers. */
  public static int statusCode(MemberStatus status) {
    return switch (status) {
      case ALIVE -> 1;
      case LEAVING -> 2;
      case LEFT -> 3;
      case FAILED -> 4;
    };
  }

  public static void node(JsonWriter out, NodeEntry node) throws IOException {
    out.beginObject();
    nodeFields(out, node);
    Json.stringsOrNull(out, "Meta", node.meta());
    indexes(out);
    out.endObject();
  }

  private static void nodeFields(JsonWriter out, NodeEntry node) throws IOException {
    out.name("ID").value(node.id().orElse(""));
    out.name("Node").value(node.name());
    out.name("Address").value(node.address());
    out.name("Datacenter").value(node.datacenter());
    Json.stringsOrNull(out, "TaggedAddresses", nodeAddresses(node));
  }

  /** As with a Consul agent, the address of a Paceline member is its LAN and WAN address. */
  public static Map<String, String> nodeAddresses(NodeEntry node) {
    if (!node.taggedAddresses().isEmpty() || !node.meta().containsKey(CatalogProtocol.TAG)) {
      return node.taggedAddresses();
    }
    String family = AddressFamily.of(node.address());
    Map<String, String> addresses = new LinkedHashMap<>();
    for (String tag : List.of("lan", "lan_" + family, "wan", "wan_" + family)) {
      addresses.put(tag, node.address());
    }
    return addresses;
  }

  /** The form of {@code /v1/agent/service/ID}: the agent's own view of a registration. */
  public static void agentService(JsonWriter out, ServiceInstance instance, String datacenter)
      throws IOException {
    agentService(out, instance, datacenter, "");
  }

  /** The same with a content hash, unless that is empty. */
  public static void agentService(
      JsonWriter out, ServiceInstance instance, String datacenter, String hash) throws IOException {
    out.beginObject();
    out.name("ID").value(idAtNode(instance));
    out.name("Service").value(instance.service());
    Json.strings(out, "Tags", instance.tags());
    Json.strings(out, "Meta", instance.meta());
    out.name("Port").value(instance.port());
    out.name("Address").value(instance.address().orElse(""));
    TaggedAddressJson.write(out, "TaggedAddresses", instance);
    weights(out, "Weights", instance.weights());
    out.name("EnableTagOverride").value(instance.enableTagOverride());
    extras(out, "", instance);
    if (!hash.isEmpty()) {
      out.name("ContentHash").value(hash);
    }
    out.name("Datacenter").value(datacenter);
    out.endObject();
  }

  /** The form inside {@code /v1/health/service} and {@code /v1/catalog/node}. */
  public static void service(JsonWriter out, ServiceInstance instance) throws IOException {
    out.beginObject();
    out.name("ID").value(idAtNode(instance));
    out.name("Service").value(instance.service());
    Json.strings(out, "Tags", instance.tags());
    out.name("Address").value(instance.address().orElse(""));
    TaggedAddressJson.write(out, "TaggedAddresses", instance);
    Json.stringsOrNull(out, "Meta", instance.meta());
    if (instance.port() != 0) { // as Consul, here and only here
      out.name("Port").value(instance.port());
    }
    weights(out, "Weights", instance.weights());
    out.name("EnableTagOverride").value(instance.enableTagOverride());
    proxy(out, "");
    out.name("PeerName").value("");
    extras(out, "", instance);
    indexes(out);
    out.endObject();
  }

  /** The flat form of {@code /v1/catalog/service}. */
  public static void catalogService(JsonWriter out, ServiceEntry entry) throws IOException {
    ServiceInstance instance = entry.instance();
    out.beginObject();
    nodeFields(out, entry.node());
    Json.stringsOrNull(out, "NodeMeta", entry.node().meta());
    out.name("ServiceKind").value("");
    out.name("ServiceID").value(idAtNode(instance));
    out.name("ServiceName").value(instance.service());
    Json.strings(out, "ServiceTags", instance.tags());
    out.name("ServiceAddress").value(instance.address().orElse(""));
    TaggedAddressJson.write(out, "ServiceTaggedAddresses", instance);
    weights(out, "ServiceWeights", instance.weights());
    Json.strings(out, "ServiceMeta", instance.meta());
    out.name("ServicePort").value(instance.port());
    out.name("ServicePorts").nullValue();
    out.name("ServiceSocketPath").value("");
    out.name("ServiceEnableTagOverride").value(instance.enableTagOverride());
    proxy(out, "Service");
    out.name("ServiceLocality").nullValue();
    extras(out, "Service", instance);
    indexes(out);
    out.endObject();
  }

  /** One entry of {@code /v1/health/service}. */
  public static void healthEntry(JsonWriter out, HealthEntry health) throws IOException {
    out.beginObject();
    out.name("Node");
    node(out, health.entry().node());
    out.name("Service");
    service(out, health.entry().instance());
    out.name("Checks");
    checks(out, health.checks());
    out.endObject();
  }

  public static void checks(JsonWriter out, List<ShownCheck> checks) throws IOException {
    Json.array(out, checks, ConsulJson::check);
  }

  /** The leading fields of every check format: the result and its service. */
  public static void checked(JsonWriter out, ShownCheck shown) throws IOException {
    CheckReport check = shown.check();
    out.name("Node").value(shown.node());
    out.name("CheckID").value(check.id());
    out.name("Name").value(check.name());
    out.name("Status").value(check.status().text());
    out.name("Notes").value(check.notes());
    out.name("Output").value(check.output());
    out.name("ServiceID").value(shown.serviceId());
    out.name("ServiceName").value(shown.serviceName());
  }

  public static void check(JsonWriter out, ShownCheck shown) throws IOException {
    CheckReport check = shown.check();
    out.beginObject();
    checked(out, shown);
    Json.strings(out, "ServiceTags", shown.serviceTags());
    out.name("Type").value(check.type());
    out.name("Interval").value(shown.interval());
    out.name("Timeout").value(shown.timeout());
    out.name("ExposedPort").value(0);
    out.name("Definition");
    CheckDefinitionJson.write(out, check);
    indexes(out);
    out.endObject();
  }

  static void weights(JsonWriter out, String name, Weights weights) throws IOException {
    out.name(name).beginObject();
    out.name("Passing").value(weights.passing());
    out.name("Warning").value(weights.warning());
    out.endObject();
  }

  private static void proxy(JsonWriter out, String prefix) throws IOException {
    out.name(prefix + "Proxy").beginObject();
    out.name("Mode").value("");
    out.name("MeshGateway").beginObject().endObject();
    out.name("Expose").beginObject().endObject();
    out.endObject();
    out.name(prefix + "Connect").beginObject().endObject();
  }

  /** The fields that Consul lacks. */
  static void extras(JsonWriter out, String prefix, ServiceInstance instance) throws IOException {
    if (!instance.attributes().isEmpty()) {
      attributes(out, prefix + "Attributes", instance.attributes());
    }
    if (instance.transport() != io.paceline.catalog.Transport.TCP) {
      out.name(prefix + "Transport").value(instance.transport().label());
    }
    preferences(out, prefix, instance);
  }

  /** The instance's selection preferences, if it has any. */
  public static void preferences(JsonWriter out, String prefix, ServiceInstance instance)
      throws IOException {
    if (instance.zone().isPresent()) {
      out.name(prefix + "Zone").value(instance.zone().get());
    }
    if (!instance.warmUp().isZero()) {
      out.name(prefix + "WarmUp").value(GoDuration.text(instance.warmUp()));
    }
    if (instance.drainingUntil().isPresent()) {
      Instant end = instance.drainingUntil().get();
      out.name(prefix + "DrainingUntil").value(end.toString());
    }
  }

  /** {@code null} stands for an attribute without {@code =} (RFC 6763 section 6.4). */
  public static void attributes(JsonWriter out, String name, TxtAttributes attributes)
      throws IOException {
    out.name(name).beginObject();
    for (TxtAttributes.Attribute attribute : attributes.entries()) {
      out.name(attribute.key());
      if (attribute.value().isPresent()) {
        out.value(attribute.value().map(Bytes::utf8).get());
      } else {
        out.nullValue();
      }
    }
    out.endObject();
  }

  private static void indexes(JsonWriter out) throws IOException {
    out.name("CreateIndex").value(0);
    out.name("ModifyIndex").value(0);
  }

  /** A service's id at its node. */
  public static String idAtNode(ServiceInstance instance) {
    if (instance.externalNode().isEmpty()) {
      return instance.id(); // fast path: this runs for each instance in each response
    }
    String prefix = instance.node().orElseThrow() + "/";
    return instance.id().startsWith(prefix)
        ? instance.id().substring(prefix.length())
        : instance.id();
  }
}
