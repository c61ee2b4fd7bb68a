package io.paceline.consul.internal.read;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import io.paceline.catalog.ServiceEntry;
import io.paceline.consul.internal.json.JsonText;
import io.paceline.consul.internal.mapping.HealthResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The body of a response that lists a service's instances. It keeps each entry's JSON, so that an
 * edited list loses none of the fields that we don't model.
 */
final class HealthList {
  private record Key(String node, String id) {
    static Key of(ServiceEntry entry) {
      return new Key(entry.node().name(), entry.instance().id());
    }
  }

  private record Listed(ServiceEntry entry, JsonElement json) {}

  private final Map<Key, Listed> listed = new LinkedHashMap<>();
  private final List<JsonElement> unreadable = new ArrayList<>();
  private final ListFormat format;

  private HealthList(ListFormat format) {
    this.format = format;
  }

  /** Returns empty if the body is not a JSON array. */
  static Optional<HealthList> parse(ListFormat format, String body) {
    try {
      if (JsonText.parse(body) instanceof JsonArray array) {
        HealthList list = new HealthList(format);
        array.forEach(list::add);
        return Optional.of(list);
      }
      return Optional.empty();
    } catch (JsonParseException _) {
      return Optional.empty();
    }
  }

  private void add(JsonElement json) {
    List<ServiceEntry> valid = new ArrayList<>(1);
    HealthResponse.addIfValid(format.read(json), valid);
    if (valid.isEmpty()) {
      unreadable.add(json);
    } else {
      listed.put(Key.of(valid.getFirst()), new Listed(valid.getFirst(), json));
    }
  }

  List<ServiceEntry> entries() {
    return listed.values().stream().map(Listed::entry).toList();
  }

  /** Returns whether the list has any version of the instance. */
  boolean mentions(ServiceEntry entry) {
    return listed.containsKey(Key.of(entry));
  }

  /** Returns whether the list has this version of the instance. */
  boolean has(ServiceEntry entry) {
    return original(entry).isPresent();
  }

  private Optional<JsonElement> original(ServiceEntry entry) {
    return Optional.ofNullable(listed.get(Key.of(entry)))
        .filter(copy -> GossipOverlay.agree(copy.entry(), entry))
        .map(Listed::json);
  }

  /** Returns the list with these instances instead, or empty if they are the same. */
  Optional<JsonArray> replacedBy(List<ServiceEntry> entries) {
    if (entries.size() == listed.size() && entries.stream().allMatch(this::has)) {
      return Optional.empty();
    }
    JsonArray array = new JsonArray();
    entries.forEach(entry -> array.add(original(entry).orElseGet(() -> format.write(entry))));
    unreadable.forEach(array::add);
    return Optional.of(array);
  }
}
