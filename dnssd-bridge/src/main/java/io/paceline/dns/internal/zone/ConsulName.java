package io.paceline.dns.internal.zone;

import io.paceline.common.internal.validation.Names;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed name in Consul's grammar: {@code LABELS.KIND[.DATACENTER[.dc]]}. If several labels could
 * be the kind, the rightmost one wins. Only the syntax is checked.
 *
 * @param kind the type of lookup
 * @param labels the labels before the kind, from left to right; empty if the name starts with the
 *     kind
 * @param datacenter the datacenter, or empty if the name does not specify one
 */
record ConsulName(Kind kind, List<String> labels, String datacenter) {
  enum Kind {
    /** {@code [TAG.]NAME.service} or {@code _NAME._TAG.service}. */
    SERVICE,
    /** {@code _NAME._TAG} directly below the domain. Such a name has no addresses. */
    SERVICE_IMPLIED,
    /** {@code NAME.query} or {@code _NAME._tcp.query}: a prepared query. */
    QUERY,
    /** {@code NODE.node}. */
    NODE,
    /** {@code HEX.addr}. */
    ADDRESS,
    /** {@code DATACENTER} or {@code DATACENTER.dc}, which is an empty non-terminal. */
    DATACENTER
  }

  private static final String DATACENTER_LABEL = "dc";

  /**
   * Parses the labels before the domain. Namespaces, partitions and peers are not supported, nor
   * are {@code connect}, {@code ingress} and {@code virtual} lookups.
   *
   * @return the parsed name, or null if the name is invalid or unsupported
   */
  static @Nullable ConsulName parse(List<String> labels) {
    for (int i = labels.size() - 1; i >= 0; i--) {
      String label = Names.lowerCase(labels.get(i));
      List<String> before = labels.subList(0, i);
      List<String> behind = labels.subList(i + 1, labels.size());
      switch (label) {
        case "service" -> {
          return of(Kind.SERVICE, before, behind);
        }
        case "node" -> {
          return of(Kind.NODE, before, behind);
        }
        case "addr" -> {
          return of(Kind.ADDRESS, before, behind);
        }
        case "query" -> {
          return of(Kind.QUERY, before, behind);
        }
        case "connect", "ingress", "virtual" -> {
          return null;
        }
        default -> {
          if (label.startsWith("_")) {
            return of(Kind.SERVICE_IMPLIED, labels.subList(0, i + 1), behind);
          }
        }
      }
    }
    return datacenterOnly(labels);
  }

  private static @Nullable ConsulName datacenterOnly(List<String> labels) {
    boolean bareSuffix = labels.size() == 1 && Names.equal(labels.getFirst(), DATACENTER_LABEL);
    return of(Kind.DATACENTER, List.of(), bareSuffix ? List.of() : labels);
  }

  private static @Nullable ConsulName of(Kind kind, List<String> labels, List<String> suffix) {
    return switch (suffix.size()) {
      case 0 -> new ConsulName(kind, labels, "");
      case 1 -> new ConsulName(kind, labels, suffix.get(0));
      case 2 ->
          Names.equal(suffix.get(1), DATACENTER_LABEL)
              ? new ConsulName(kind, labels, suffix.get(0))
              : null;
      default -> null;
    };
  }

  /** Returns whether the name has the RFC 2782 form {@code _NAME._TAG}. */
  boolean isUnderscored() {
    return labels.size() == 2 && underscored(labels.get(0)) && underscored(labels.get(1));
  }

  private static boolean underscored(String label) {
    return label.length() > 1 && label.startsWith("_");
  }
}
