package io.paceline.catalog.registry;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.HostAndPort;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts a check to and from key-value pairs for storage. */
final class CheckDefinition {
  private static final String HEADER = "header:";

  private CheckDefinition() {}

  static Optional<Map<String, String>> of(HealthCheck check) {
    Map<String, String> target = new LinkedHashMap<>();
    CheckSource source = check.source();
    if (source instanceof HttpProbe http) {
      target.put("url", http.request().uri().toString());
      target.put("method", http.request().method());
      target.put("body", http.request().body());
      target.put("redirects", Boolean.toString(http.followsRedirects()));
      http.request().headers().forEach((name, value) -> target.put(HEADER + name, value));
      putTls(target, http.tls());
    } else if (source instanceof TcpProbe tcp) {
      putHostAndPort(target, tcp.target());
      putTls(target, tcp.tls());
    } else if (source instanceof UdpProbe udp) {
      putHostAndPort(target, udp.target());
    } else if (source instanceof GrpcProbe grpc) {
      putHostAndPort(target, grpc.target());
      target.put("service", grpc.service());
      putTls(target, grpc.tls());
    } else if (source instanceof H2PingProbe ping) {
      putHostAndPort(target, ping.target());
      putTls(target, ping.tls());
    } else if (source instanceof CheckSource.Alias alias) {
      target.put("node", alias.node());
      target.put("service", alias.serviceId());
    } else if (!check.isTtl()) {
      return Optional.empty();
    }
    target.putAll(settings(check));
    return Optional.of(target);
  }

  private static Map<String, String> settings(HealthCheck check) {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("type", check.type());
    all.put("id", check.id());
    all.put("name", check.name());
    all.put("notes", check.notes());
    all.put("interval", check.interval().toString());
    all.put("timeout", check.timeout().toString());
    all.put("jitter", Integer.toString(check.jitterPercent()));
    all.put("successes", Integer.toString(check.successesBeforePassing()));
    all.put("failures", Integer.toString(check.failuresBeforeCritical()));
    all.put("failures-before-warning", Integer.toString(check.failuresBeforeWarning()));
    all.put("initially", check.initially().text());
    check.deregisterAfter().ifPresent(after -> all.put("deregister-after", after.toString()));
    return all;
  }

  private static void putHostAndPort(Map<String, String> target, HostAndPort address) {
    target.put("host", address.host());
    target.put("port", Integer.toString(address.port()));
  }

  private static void putTls(Map<String, String> target, @Nullable CheckTls tls) {
    if (tls != null) {
      target.put("tls", tls.verifies() ? "verified" : "unverified");
      target.put("tls-server-name", tls.serverName());
    }
  }

  static HealthCheck read(Map<String, String> definition) {
    try {
      HealthCheck.Builder check =
          target(definition)
              .id(text(definition, "id"))
              .name(text(definition, "name"))
              .notes(text(definition, "notes"))
              .interval(Duration.parse(text(definition, "interval")))
              .timeout(Duration.parse(text(definition, "timeout")))
              .jitterPercent(number(definition, "jitter"))
              .successesBeforePassing(number(definition, "successes"))
              .failuresBeforeCritical(number(definition, "failures"))
              .failuresBeforeWarning(number(definition, "failures-before-warning"))
              .initially(HealthStatus.parse(text(definition, "initially")));
      if (definition.containsKey("tls")) {
        CheckTls tls =
            text(definition, "tls").equals("unverified") ? CheckTls.UNVERIFIED : CheckTls.VERIFIED;
        check.tls(tls.serverName(text(definition, "tls-server-name")));
      }
      if (definition.containsKey("deregister-after")) {
        check.deregisterAfter(Duration.parse(text(definition, "deregister-after")));
      }
      return check.build();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException("not the definition of a check: " + e.getMessage(), e);
    }
  }

  private static HealthCheck.Builder target(Map<String, String> definition) {
    String type = text(definition, "type");
    return switch (type) {
      case "ttl" -> HealthCheck.ttl(Duration.parse(text(definition, "interval")));
      case "http" ->
          HealthCheck.http(text(definition, "url"), headers(definition))
              .request(text(definition, "method"), text(definition, "body"))
              .followRedirects(Boolean.parseBoolean(text(definition, "redirects")));
      case "udp" -> HealthCheck.udp(text(definition, "host"), number(definition, "port"));
      case "h2ping" -> HealthCheck.h2ping(text(definition, "host"), number(definition, "port"));
      case "alias" -> HealthCheck.alias(text(definition, "node"), text(definition, "service"));
      case "tcp" -> HealthCheck.tcp(text(definition, "host"), number(definition, "port"));
      case "grpc" ->
          HealthCheck.grpc(
              text(definition, "host"), number(definition, "port"), text(definition, "service"));
      default -> throw new IllegalArgumentException("unknown type of check: \"" + type + "\"");
    };
  }

  private static Map<String, String> headers(Map<String, String> definition) {
    Map<String, String> headers = new LinkedHashMap<>();
    definition.forEach(
        (key, value) -> {
          if (key.startsWith(HEADER)) {
            headers.put(key.substring(HEADER.length()), value);
          }
        });
    return headers;
  }

  private static int number(Map<String, String> definition, String key) {
    return Integer.parseInt(text(definition, key));
  }

  private static String text(Map<String, String> definition, String key) {
    String value = definition.get(key);
    if (value == null) {
      throw new IllegalArgumentException("the definition of a check lacks \"" + key + "\"");
    }
    return value;
  }
}
