package io.paceline.catalog.snapshot;

import io.paceline.catalog.ServiceInstance;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records how a service was registered (rule R8). Only the member sets the origin, which is kept in
 * the member's registry and data directory.
 *
 * <p>Peers need to recognize pod and mDNS instances, so those carry the meta key {@value #META}.
 * The registry sets that key, and rejects it from any caller.
 *
 * @param name the name of an HTTP token, or the UID of a pod. It is empty for all other origins
 */
public record Origin(Kind kind, String name) {
  /** The reserved key in an instance's meta. */
  public static final String META = "paceline-origin";

  /** The origin of services registered through the Java API. */
  public static final Origin JAVA = new Origin(Kind.JAVA, "");

  /** The ways to register a service. The constant names are persisted in data directories. */
  public enum Kind {
    JAVA(null),
    HTTP(null),
    FILE(null),
    /** A Kubernetes pod. Another agent may copy the pod's instance when the owning member fails. */
    POD("pod"),
    /**
     * An import from multicast DNS. The instance runs on another host, so it outlives the member
     * that imported it.
     */
    MDNS("mdns");

    private final @Nullable String mark;

    Kind(@Nullable String mark) {
      this.mark = mark;
    }

    /** Returns whether an instance in any catalog is marked as one of this kind. */
    public boolean marks(ServiceInstance instance) {
      return mark != null && mark.equals(instance.meta().get(META));
    }

    /**
     * Returns the instance with the mark of this kind, if the kind has one.
     *
     * @throws IllegalArgumentException if the instance claims another origin
     */
    public ServiceInstance mark(ServiceInstance instance) {
      if (instance.meta().containsKey(META) && !marks(instance)) {
        throw new IllegalArgumentException(
            "the meta key \"" + META + "\" is reserved: only Paceline sets it");
      }
      if (mark == null || marks(instance)) {
        return instance;
      }
      Map<String, String> meta = new LinkedHashMap<>(instance.meta());
      meta.put(META, mark);
      return instance.toBuilder().meta(meta).build();
    }
  }

  /** Strips the origin marker, for sources where any client could forge it. */
  public static ServiceInstance unmarked(ServiceInstance instance) {
    if (!instance.meta().containsKey(META)) {
      return instance;
    }
    Map<String, String> meta = new LinkedHashMap<>(instance.meta());
    meta.remove(META);
    return instance.toBuilder().meta(meta).build();
  }

  /** Describes the origin for log messages. */
  @Override
  public String toString() {
    return switch (kind) {
      case JAVA -> "the Java API";
      case HTTP -> name.isEmpty() ? "HTTP without a token" : "HTTP with token " + name;
      case FILE -> "a service file";
      case POD -> "pod " + name;
      case MDNS -> "multicast DNS";
    };
  }
}
