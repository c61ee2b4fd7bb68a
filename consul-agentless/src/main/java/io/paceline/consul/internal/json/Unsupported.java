package io.paceline.consul.internal.json;

import com.google.gson.JsonElement;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lists request fields that require a feature Paceline does not support. Non-empty values are
 * rejected rather than ignored, so that clients don't assume the feature is in effect.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Repeatable(Unsupported.All.class)
public @interface Unsupported {
  /** Returns the feature that these fields require. */
  Feature feature();

  /** Returns the names of the unsupported fields. */
  String[] fields();

  /** Holds repeated annotations. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.TYPE)
  @interface All {
    /** Returns the annotations in declaration order. */
    Unsupported[] value();
  }

  /** An unsupported Consul feature, with the explanation for error messages. */
  enum Feature {
    MESH("Paceline has no service mesh"),
    SERVICE_KIND(MESH.reason),
    SIDECAR(MESH.reason),
    SCRIPT(
        "scripts run only from the \"args\" of a check in an agent's local files;"
            + " for Docker, run 'docker exec' there"),
    OS_SERVICE("this agent does not check Windows services"),
    UNIX_SOCKET("services and checks need a host and a port, not a Unix socket"),
    PORTS("an instance has one port; register one instance for each"),
    TENANCY("Paceline has no peerings, and only the namespace and the partition \"default\"");

    final String reason;

    Feature(String reason) {
      this.reason = reason;
    }

    boolean isRequestedBy(String field, JsonElement value) {
      boolean set = !Normalizer.isZero(value);
      return switch (this) {
        case SERVICE_KIND -> !Normalizer.string(field, value).equals("typical") && set;
        case TENANCY -> !Normalizer.string(field, value).equals("default") && set;
        // Even an empty SidecarService counts, because it requests a proxy with default settings.
        case SIDECAR ->
            set
                || Normalizer.object(field, value).entrySet().stream()
                    .anyMatch(nested -> nested.getValue().isJsonObject());
        default -> set;
      };
    }
  }
}
