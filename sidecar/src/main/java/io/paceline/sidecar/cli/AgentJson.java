package io.paceline.sidecar.cli;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** Helpers for reading an agent's JSON responses and for writing JSON in the same style. */
final class AgentJson {
  private AgentJson() {}

  static JsonObject object(String json) {
    return JsonParser.parseString(json).getAsJsonObject();
  }

  /** Returns the elements of an array of objects. */
  static List<JsonObject> objects(String json) {
    return objects(JsonParser.parseString(json));
  }

  /** Returns the elements of an array of objects, or the values of a map of objects. */
  static List<JsonObject> objects(JsonElement all) {
    Collection<JsonElement> elements =
        all.isJsonObject() ? all.getAsJsonObject().asMap().values() : all.getAsJsonArray().asList();
    return elements.stream().map(JsonElement::getAsJsonObject).toList();
  }

  /** Returns a field's value as a string, or an empty string if the field is missing. */
  static String text(JsonObject object, String field) {
    return object.has(field) ? object.get(field).getAsString() : "";
  }

  /** Returns the elements of a string array field. */
  static List<String> texts(JsonObject object, String field) {
    return object.getAsJsonArray(field).asList().stream().map(JsonElement::getAsString).toList();
  }

  /** Returns a JSON array with only the objects that match the predicate. */
  static String filter(String json, Predicate<JsonObject> test) {
    JsonArray all = JsonParser.parseString(json).getAsJsonArray();
    return all.asList().removeIf(element -> !test.test(element.getAsJsonObject()))
        ? all.toString()
        : json;
  }

  /** Writes a record or a map as JSON, with field names in the style of the agent's responses. */
  static String write(Object value) {
    return new GsonBuilder()
        .setFieldNamingPolicy(FieldNamingPolicy.UPPER_CAMEL_CASE)
        .disableHtmlEscaping()
        .create()
        .toJson(value);
  }
}
