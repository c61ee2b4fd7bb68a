package io.paceline.kubernetes;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * The subset of {@code v1.Pod} needed for registration. The Kubernetes client's own {@code Pod}
 * class pulls in hundreds of classes, which the agent would have to introspect at startup.
 */
@Group("")
@Version("v1")
@Kind("Pod")
@JsonDeserialize(using = ValueDeserializer.None.class)
@JsonIgnoreProperties(ignoreUnknown = true)
@SuppressWarnings("serial") // Java serialization is not used
final class PodResource implements HasMetadata, Namespaced {
  private ObjectMeta metadata = new ObjectMeta();

  @JsonProperty Spec spec = new Spec(List.of(), List.of(), List.of());
  @JsonProperty Status status = new Status(null, List.of(), List.of(), List.of());

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Spec(
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<Container> containers,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<Container> initContainers,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<ReadinessGate> readinessGates) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record ReadinessGate(String conditionType) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Container(@JsonSetter(nulls = Nulls.AS_EMPTY) List<Port> ports) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Port(
      @Nullable String name,
      int containerPort,
      @Nullable Integer hostPort,
      @Nullable String protocol) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Status(
      @Nullable String phase,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<Condition> conditions,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<Address> podIPs,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<Address> hostIPs) {
    boolean isTrue(String condition) {
      return conditions.contains(new Condition(condition, "True"));
    }
  }

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Condition(String type, String status) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Address(String ip) {}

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
