package io.paceline.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Helpers for inspecting JSON without relying on the record classes under test. Missing values are
 * treated as empty.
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

  static void eachMember(JsonObject object, BiConsumer<String, JsonElement> action) {
    object.entrySet().forEach(member -> action.accept(member.getKey(), member.getValue()));
  }
}
