package io.paceline.consul.internal.read;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.DrainCheck;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.HealthEntryJson;
import io.paceline.consul.internal.json.JsonText;
import io.paceline.consul.internal.json.ServiceNodeJson;
import io.paceline.consul.internal.mapping.ServiceMeta;
import java.util.List;
import java.util.Map;

/** The two formats in which Consul's HTTP API lists the instances of a service. */
public enum ListFormat {
  /** Each entry has a node, a service and their checks. */
  HEALTH("/v1/health/service/"),
  /** Each entry has the fields of its node and its service side by side, and no checks. */
  CATALOG("/v1/catalog/service/");

  private final String path;

  ListFormat(String path) {
    this.path = path;
  }

  /** Returns the endpoint's path, up to the service's name. */
  String path() {
    return path;
  }

  HealthEntryJson read(JsonElement entry) {
    boolean isFlat = this == CATALOG && entry.isJsonObject();
    return ConsulJson.readResponse(
        isFlat ? nested(entry.getAsJsonObject()) : entry, HealthEntryJson.class);
  }

  private static JsonObject nested(JsonObject flat) {
    JsonObject node = new JsonObject();
    JsonObject service = new JsonObject();
    for (Map.Entry<String, JsonElement> member : flat.entrySet()) {
      String name = member.getKey();
      if (name.startsWith("Service")) {
        String field = name.substring("Service".length());
        service.add(field.equals("Name") ? "Service" : field, member.getValue());
      } else {
        node.add(name.equals("NodeMeta") ? "Meta" : name, member.getValue());
      }
    }
    JsonObject entry = new JsonObject();
    entry.add("Node", node);
    entry.add("Service", service);
    return entry;
  }

  JsonElement write(ServiceEntry entry) {
    ServiceInstance instance =
        DrainCheck.addedTo(
            InstanceBuilder.from(entry.instance()).node(entry.node().name()).build());
    ServiceEntry shown = ServiceEntry.of(instance, entry.node());
    List<CheckJson> checks =
        instance.checks().stream().map(check -> CheckJson.of(instance, check)).toList();
    JsonObject json =
        JsonText.parse(
                ConsulJson.write(
                    this == HEALTH ? HealthEntryJson.of(shown, checks) : ServiceNodeJson.of(shown)))
            .getAsJsonObject();
    // A client must find the keys that it finds in the servers' responses.
    JsonObject meta = new JsonObject();
    ServiceMeta.encode(instance).forEach(meta::addProperty);
    if (this == HEALTH) {
      json.getAsJsonObject("Service").add("Meta", meta);
    } else {
      json.add("ServiceMeta", meta);
    }
    return json;
  }
}
