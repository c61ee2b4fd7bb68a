package io.paceline.http.registration;

import com.google.gson.JsonElement;
import io.netty.util.NetUtil;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.CheckTls;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.json.JsonInput;
import io.paceline.http.routing.HttpProblem;
import java.net.InetAddress;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The fields of Consul's check definition that describe the target and the protocol. */
final class ProbeJson {
  private final CheckTargets targets;

  private String http = "";
  private String tcp = "";
  private String udp = "";
  private String grpc = "";
  private String h2ping = "";
  private String method = "";
  private String body = "";
  private String tlsServerName = "";

  private final Map<String, String> headers = new LinkedHashMap<>();
  private boolean disableRedirects;
  private boolean tlsSkipVerify;
  private boolean tcpUseTls;
  private boolean grpcUseTls;
  private boolean h2pingUseTls = true; // Consul's default

  ProbeJson(CheckTargets targets) {
    this.targets = targets;
  }

  /**
   * @param key the field's name in lower case, without underscores
   */
  void set(String key, String field, JsonElement value) {
    switch (key) {
      case "http" -> http = JsonInput.string(field, value);
      case "tcp" -> tcp = JsonInput.string(field, value);
      case "udp" -> udp = JsonInput.string(field, value);
      case "grpc" -> grpc = JsonInput.string(field, value);
      case "h2ping" -> h2ping = JsonInput.string(field, value);
      case "method" -> method = JsonInput.string(field, value);
      case "body" -> body = JsonInput.string(field, value);
      case "tlsservername" -> tlsServerName = JsonInput.string(field, value);
      case "disableredirects" -> disableRedirects = JsonInput.bool(field, value);
      case "tlsskipverify" -> tlsSkipVerify = JsonInput.bool(field, value);
      case "tcpusetls" -> tcpUseTls = JsonInput.bool(field, value);
      case "grpcusetls" -> grpcUseTls = JsonInput.bool(field, value);
      case "h2pingusetls" -> h2pingUseTls = JsonInput.bool(field, value);

      case "header" -> JsonInput.object(field, value).asMap().forEach(this::addHeader);
      default -> throw JsonInput.unknownField(field);
    }
  }

  private void addHeader(String name, JsonElement values) {
    for (JsonElement value : JsonInput.array("Header", values)) {
      headers.merge(name, JsonInput.string("Header", value), (a, b) -> a + ", " + b);
    }
  }

  /**
   * Completes a URL that is only a path with the address and port of the service. Quarkus 3.33
   * registers {@code /q/health/live}, and does not start if that is rejected.
   */
  void resolvePath(ServiceInstance service) {
    if (http.startsWith("/") && service.port() > 0) {
      String host = service.address().orElse("localhost");
      http = "http://" + HostAndPort.of(host, service.port()) + http;
    }
  }

  /** Absent if there is no target. Among several targets, Consul's precedence applies. */
  Optional<HealthCheck.Builder> check() {
    if (!http.isEmpty()) {
      return Optional.of(httpCheck());
    } else if (!tcp.isEmpty()) {
      HostAndPort at = target("TCP", tcp);
      return Optional.of(withTls(tcpUseTls, HealthCheck.tcp(at.host(), at.port())));
    } else if (!udp.isEmpty()) {
      HostAndPort at = target("UDP", udp);
      return Optional.of(HealthCheck.udp(at.host(), at.port()));
    } else if (!grpc.isEmpty()) {
      String[] parts = grpc.split("/", 2);
      HostAndPort at = target("GRPC", parts[0]);
      String service = parts.length == 2 ? parts[1] : "";
      return Optional.of(withTls(grpcUseTls, HealthCheck.grpc(at.host(), at.port(), service)));
    } else if (!h2ping.isEmpty()) {
      HostAndPort at = target("H2PING", h2ping);
      return Optional.of(withTls(h2pingUseTls, HealthCheck.h2ping(at.host(), at.port())));
    }
    return Optional.empty();
  }

  private HealthCheck.Builder httpCheck() {
    rejectUnixSocket("HTTP", http);
    HealthCheck.Builder check =
        HealthCheck.http(http, headers)
            .request(method.isEmpty() ? "GET" : method.toUpperCase(Locale.ROOT), body)
            .followRedirects(!disableRedirects);
    Optional.ofNullable(URI.create(http).getHost()).ifPresent(this::requireAllowed);
    return withTls(true, check);
  }

  private HealthCheck.Builder withTls(boolean wanted, HealthCheck.Builder check) {
    CheckTls tls = tlsSkipVerify ? CheckTls.UNVERIFIED : CheckTls.VERIFIED;
    return wanted ? check.tls(tls.serverName(tlsServerName)) : check;
  }

  private HostAndPort target(String field, String text) {
    rejectUnixSocket(field, text);
    try {
      HostAndPort target = HostAndPort.parse(text, 0);
      requireAllowed(target.host());
      return target;
    } catch (IllegalArgumentException e) {
      throw new HttpProblem(400, "Invalid check: \"" + text + "\" is not HOST:PORT");
    }
  }

  private static void rejectUnixSocket(String field, String target) {
    if (target.matches("unix:(/.*)?")) {
      throw UnsupportedField.UNIX_SOCKET.problem(field);
    }
  }

  /** The addresses of a name are tested at each run of the check instead. */
  private void requireAllowed(String host) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    if (literal != null && !targets.admits(literal)) {
      throw new HttpProblem(
          403,
          "checks of this agent may reach "
              + targets
              + " only, not "
              + host
              + "; see --check-allow");
    }
  }
}
