package io.paceline.http.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.stream.JsonWriter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.TaggedAddress;
import io.paceline.http.routing.HttpProblem;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Reads and writes the {@code TaggedAddresses} of a service. */
public final class TaggedAddressJson {
  private TaggedAddressJson() {}

  public static Map<String, TaggedAddress> read(String field, JsonElement value) {
    Map<String, TaggedAddress> addresses = new LinkedHashMap<>();
    JsonInput.object(field, value)
        .asMap()
        .forEach((tag, one) -> addresses.put(tag, address(tag, JsonInput.object(field, one))));
    return addresses;
  }

  private static TaggedAddress address(String tag, JsonObject json) {
    String address = "";
    int port = 0;
    for (Map.Entry<String, JsonElement> field : json.entrySet()) {
      if (!field.getValue().isJsonNull()) {
        switch (field.getKey().toLowerCase(Locale.ROOT)) {
          case "address" -> address = JsonInput.string(field.getKey(), field.getValue());
          case "port" -> port = JsonInput.integer(field.getKey(), field.getValue());
          default -> throw JsonInput.unknownField(field.getKey());
        }
      }
    }
    String family = tag.substring(tag.indexOf('_') + 1);
    if (tag.matches("[lw]an_ipv[46]") && !AddressFamily.of(address).equals(family)) {
      throw new HttpProblem(
          400, "Service tagged address \"" + tag + "\" must be a valid " + family + " address");
    }
    return TaggedAddress.of(address, port);
  }

  /** Those that were registered, and those that Consul's agent derives from an IP address. */
  private static Map<String, TaggedAddress> withDefaults(ServiceInstance instance) {
    Map<String, TaggedAddress> all = new TreeMap<>(instance.taggedAddresses());
    String family = AddressFamily.of(instance.address().orElse(""));
    if (!family.isEmpty() && instance.externalNode().isEmpty()) {
      TaggedAddress own = TaggedAddress.of(instance.address().orElse(""), instance.port());
      all.putIfAbsent("lan_" + family, own);
      all.putIfAbsent("wan_" + family, own);
    }
    return all;
  }

  /** Writes nothing if there are none. */
  static void write(JsonWriter out, String field, ServiceInstance instance) throws IOException {
    Map<String, TaggedAddress> addresses = withDefaults(instance);
    if (addresses.isEmpty()) {
      return;
    }
    out.name(field).beginObject();
    for (Map.Entry<String, TaggedAddress> tagged : addresses.entrySet()) {
      out.name(tagged.getKey()).beginObject();
      out.name("Address").value(tagged.getValue().address());
      out.name("Port").value(tagged.getValue().port());
      out.endObject();
    }
    out.endObject();
  }
}
