package io.paceline.consul.mapping;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Reads Consul's JSON defensively. A missing, null or wrongly typed value counts as empty; Consul
 * itself writes {@code null} for an empty list.
 */
public final class LenientJson {
  private LenientJson() {}

  public static JsonObject object(JsonElement element) {
    return element.isJsonObject() ? element.getAsJsonObject() : new JsonObject();
  }

  public static JsonObject object(JsonObject parent, String key) {
    JsonElement element = parent.get(key);
    return element == null ? new JsonObject() : object(element);
  }

  public static JsonArray array(JsonElement element) {
    return element.isJsonArray() ? element.getAsJsonArray() : new JsonArray();
  }

  public static JsonArray array(JsonObject parent, String key) {
    JsonElement element = parent.get(key);
    return element == null ? new JsonArray() : array(element);
  }

  public static String text(JsonObject parent, String key) {
    JsonElement element = parent.get(key);
    return element == null ? "" : text(element);
  }

  public static String text(JsonElement element) {
    return element.isJsonPrimitive() ? element.getAsString() : "";
  }

  public static long number(JsonObject parent, String key, long otherwise) {
    try {
      JsonElement element = parent.get(key);
      return element != null && element.isJsonPrimitive() ? element.getAsLong() : otherwise;
    } catch (NumberFormatException e) {
      return otherwise;
    }
  }

  public static Map<String, String> texts(JsonObject parent, String key) {
    Map<String, String> texts = new LinkedHashMap<>();
    eachMember(object(parent, key), (name, value) -> texts.put(name, text(value)));
    return texts;
  }

  public static List<String> list(JsonObject parent, String key) {
    List<String> list = new ArrayList<>();
    array(parent, key).forEach(element -> list.add(text(element)));
    return list;
  }

  static void eachMember(JsonObject object, BiConsumer<String, JsonElement> action) {
    object.entrySet().forEach(member -> action.accept(member.getKey(), member.getValue()));
  }

  public static JsonObject of(Map<String, String> texts) {
    JsonObject object = new JsonObject();
    texts.forEach(object::addProperty);
    return object;
  }

  public static JsonArray of(List<String> texts) {
    JsonArray array = new JsonArray();
    texts.forEach(array::add);
    return array;
  }
}
