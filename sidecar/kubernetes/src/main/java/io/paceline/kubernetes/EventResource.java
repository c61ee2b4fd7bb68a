package io.paceline.kubernetes;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Version;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** A {@code v1.Event} that warns about a pod. The agent writes these but never reads them. */
@Group("")
@Version("v1")
@Kind("Event")
@JsonDeserialize(using = ValueDeserializer.None.class)
@JsonIgnoreProperties(ignoreUnknown = true)
@SuppressWarnings("serial") // Java serialization is not used
final class EventResource implements HasMetadata, Namespaced {
  private ObjectMeta metadata = new ObjectMeta();
  private final Map<String, Object> fields = new HashMap<>();

  /** Creates an event with a deterministic name, so that the API server rejects duplicates. */
  static EventResource of(PodProblem problem, String node, Instant time) {
    String timestamp = time.truncatedTo(ChronoUnit.SECONDS).toString();
    EventResource event = new EventResource();
    event.metadata.setNamespace(problem.pod().namespace());
    event.metadata.setName(
        "paceline.%s.%x".formatted(problem.pod().uid(), problem.message().hashCode()));
    event.fields.put(
        "involvedObject",
        Map.of(
            "apiVersion", "v1",
            "kind", "Pod",
            "namespace", problem.pod().namespace(),
            "name", problem.pod().name(),
            "uid", problem.pod().uid()));
    event.fields.put("type", "Warning");
    event.fields.put("reason", problem.reason());
    event.fields.put("message", problem.message());
    event.fields.put("source", Map.of("component", "paceline", "host", node));
    event.fields.put("firstTimestamp", timestamp);
    event.fields.put("lastTimestamp", timestamp);
    event.fields.put("count", 1);
    return event;
  }

  @JsonAnyGetter
  Map<String, Object> fields() {
    return fields;
  }

  @Override
  public ObjectMeta getMetadata() {
    return metadata;
  }

  @Override
  public void setMetadata(ObjectMeta value) {
    metadata = value;
  }

  @Override
  public void setApiVersion(String version) {}
}
