package io.paceline.catalog.internal.probe;

import io.paceline.catalog.HostAndPort;
import java.security.cert.Certificate;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes where a check's results come from. Sources are serialized as part of the check
 * definition.
 */
public sealed interface CheckSource
    permits CheckSource.Ttl, CheckSource.Callback, CheckSource.Alias, Probe {
  /** The service reports the results itself. */
  record Ttl() implements CheckSource {}

  /** Results come from an application callback. This source cannot be serialized. */
  record Callback() implements CheckSource {}

  /**
   * Marker interface for callbacks that run an external program. As in Consul, the check type is
   * {@code script}.
   */
  interface Script {
    /** Thrown by a run that says nothing about the service. The check keeps its last result. */
    final class Aborted extends Exception {
      private static final long serialVersionUID = 1L;
    }
  }

  /**
   * Mirrors the health of another instance or a node.
   *
   * @param node the target's node, or an empty string for the local node
   * @param serviceId the target's ID, or an empty string to mirror the node's overall health
   */
  record Alias(String node, String serviceId) implements CheckSource {}

  /** Returns a copy that uses TLS. */
  default CheckSource withTls(Probe.Tls tls) {
    throw new IllegalArgumentException("only HTTP, TCP, gRPC and H2PING checks can use TLS");
  }

  /** Writes this source's settings to a check definition. Does not write the {@code type} key. */
  default void writeTo(Map<String, String> definition) {
    switch (this) {
      case Probe.Http http -> {
        HttpCheckRequest request = http.request();
        definition.put("url", request.uri().toString());
        definition.put("method", request.method());
        definition.put("body", request.body());
        definition.put("redirects", Boolean.toString(http.followsRedirects()));
        request.headers().forEach((name, value) -> definition.put("header:" + name, value));
        putTls(definition, http.tls());
      }
      case Probe.Tcp tcp -> {
        putTarget(definition, tcp.target());
        putTls(definition, tcp.tls());
      }
      case Probe.Udp udp -> putTarget(definition, udp.target());
      case Probe.Grpc grpc -> {
        putTarget(definition, grpc.target());
        definition.put("service", grpc.service());
        putTls(definition, grpc.tls());
      }
      case Probe.H2Ping ping -> {
        putTarget(definition, ping.target());
        putTls(definition, ping.tls());
      }
      case Alias(String node, String serviceId) -> {
        definition.put("node", node);
        definition.put("service", serviceId);
      }
      case Ttl _, Callback _ -> {}
    }
  }

  private static void putTarget(Map<String, String> definition, HostAndPort target) {
    definition.put("host", target.host());
    definition.put("port", Integer.toString(target.port()));
  }

  private static void putTls(Map<String, String> definition, Probe.@Nullable Tls tls) {
    if (tls != null) {
      definition.put("tls", tls.verifies() ? "verified" : "unverified");
      definition.put("tls-server-name", tls.serverName());
      if (!tls.authorities().isEmpty()) {
        definition.put("tls-ca", Base64.getEncoder().encodeToString(tls.encodedAuthorities()));
      }
    }
  }

  /**
   * Parses a source from a check definition.
   *
   * @throws IllegalArgumentException if a key is missing or invalid
   */
  static CheckSource read(Map<String, String> definition) {
    String type = text(definition, "type");
    CheckSource source =
        switch (type) {
          case "ttl" -> new Ttl();
          case "alias" -> new Alias(text(definition, "node"), text(definition, "service"));
          case "http" -> http(definition);
          case "tcp" -> new Probe.Tcp(target(definition), null);
          case "udp" -> new Probe.Udp(target(definition));
          case "grpc" -> new Probe.Grpc(target(definition), text(definition, "service"), null);
          case "h2ping" -> new Probe.H2Ping(target(definition), null);
          default -> throw new IllegalArgumentException("unknown type of check: \"" + type + "\"");
        };
    if (!definition.containsKey("tls")) {
      return source;
    }
    boolean verifies = !text(definition, "tls").equals("unverified");
    List<Certificate> authorities =
        definition.containsKey("tls-ca")
            ? Probe.Tls.parseAuthorities(Base64.getDecoder().decode(text(definition, "tls-ca")))
            : List.of();
    return source.withTls(
        new Probe.Tls(verifies, text(definition, "tls-server-name"), authorities));
  }

  private static Probe.Http http(Map<String, String> definition) {
    Map<String, String> headers = new LinkedHashMap<>();
    definition.forEach(
        (key, value) -> {
          if (key.startsWith("header:")) {
            headers.put(key.substring("header:".length()), value);
          }
        });
    return new Probe.Http(
        new HttpCheckRequest(
            text(definition, "method"),
            HttpCheckRequest.parse(text(definition, "url")),
            headers,
            text(definition, "body")),
        Probe.Tls.VERIFIED,
        Boolean.parseBoolean(text(definition, "redirects")));
  }

  private static HostAndPort target(Map<String, String> definition) {
    return Probe.target(text(definition, "host"), Integer.parseInt(text(definition, "port")));
  }

  /** Returns the value of a required key, throwing if it is missing. */
  static String text(Map<String, String> definition, String key) {
    String value = definition.get(key);
    if (value == null) {
      throw new IllegalArgumentException("the definition of a check lacks \"" + key + "\"");
    }
    return value;
  }
}
