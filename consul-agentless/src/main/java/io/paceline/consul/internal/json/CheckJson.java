package io.paceline.consul.internal.json;

import static java.util.Objects.requireNonNullElse;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.NodeChecks;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.consul.internal.json.Unsupported.Feature;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The last result of a check in the catalog (Consul: {@code HealthCheck}). A node check has no
 * service ID.
 *
 * @param interval the check interval as a Go duration; known only for local checks
 * @param timeout the check timeout as a Go duration; known only for local checks
 * @param definition the check definition, which is stored for external monitors. As in Consul, no
 *     agent runs it
 */
@Unsupported(
    feature = Feature.TENANCY,
    fields = {"Namespace", "Partition", "PeerName"})
@Ignored({
  "Node",
  "ServiceName",
  "ServiceTags",
  "Interval",
  "Timeout",
  "ExposedPort",
  "CreateIndex",
  "ModifyIndex"
})
public record CheckJson(
    String node,
    @SerializedName("CheckID") String checkId,
    String name,
    String status,
    String notes,
    String output,
    @SerializedName("ServiceID") String serviceId,
    String serviceName,
    @Nullable List<String> serviceTags,
    @Nullable String type,
    @Nullable String interval,
    @Nullable String timeout,
    @Nullable Integer exposedPort,
    @Nullable RawJson definition,
    @Nullable Long createIndex,
    @Nullable Long modifyIndex) {

  /** The type of a check that the servers turn critical when its session ends. */
  public static final String SESSION_TYPE = "session";

  private static final String SESSION_NAME = "SessionName";

  /** Returns the HTTP API representation of a node check. */
  public static CheckJson ofNode(String node, CheckReport check) {
    return create(node, "", "", List.of(), check);
  }

  /** Returns the HTTP API representation of an instance's service check or node check. */
  public static CheckJson of(ServiceInstance instance, CheckReport check) {
    String node = instance.node().orElseThrow();
    return check.isNodeCheck()
        ? ofNode(node, NodeChecks.unmark(check))
        : create(node, ServiceJson.idAtNode(instance), instance.service(), instance.tags(), check);
  }

  private static CheckJson create(
      String node, String serviceId, String serviceName, List<String> tags, CheckReport check) {
    RawJson definition = check.definition().map(CheckJson::validated).orElse(RawJson.EMPTY_OBJECT);
    return new CheckJson(
        node,
        check.id(),
        check.name(),
        check.status().text(),
        check.notes(),
        check.output(),
        serviceId,
        serviceName,
        tags,
        check.type(),
        "",
        "",
        0,
        definition,
        0L,
        0L);
  }

  /**
   * Returns the normalized definition, or an empty object if it is invalid. Definitions received
   * from peers can contain arbitrary text and must not corrupt our JSON response.
   */
  private static RawJson validated(String definition) {
    try {
      return new RawJson(
          Definition.normalize(ConsulJson.parseRequest(Bytes.utf8(definition))).toString());
    } catch (IllegalArgumentException _) {
      return RawJson.EMPTY_OBJECT;
    }
  }

  /**
   * Returns a check to send to the Consul servers.
   *
   * @param serviceId the service ID. For a node check, both the ID and the service name are empty
   */
  public static CheckJson forServers(
      String node, String serviceId, String serviceName, CheckReport check) {
    return create(node, serviceId, serviceName, List.of(), check)
        .writable(check.status(), check.output(), null, null);
  }

  /**
   * Returns a node liveness check to send to the Consul servers.
   *
   * @param session the name of the session that determines the check's status, or null for none
   */
  public static CheckJson forServers(
      String node, String id, String name, HealthStatus status, @Nullable String session) {
    CheckReport check =
        CheckReport.builder(id, status)
            .name(name)
            .type(session == null ? "" : SESSION_TYPE)
            .build();
    RawJson definition =
        session == null ? null : new RawJson(ConsulJson.write(Map.of(SESSION_NAME, session)));
    return ofNode(node, check).writable(status, "", definition, null);
  }

  /** Returns a copy with the given result and no definition, for use in a transaction. */
  public CheckJson withResult(HealthStatus result, String text) {
    return writable(result, text, null, modifyIndex);
  }

  /** Returns a copy without the response-only fields, which transactions reject. */
  private CheckJson writable(
      HealthStatus result, String text, @Nullable RawJson defined, @Nullable Long casIndex) {
    return new CheckJson(
        node,
        checkId,
        name,
        result.text(),
        notes,
        text,
        serviceId,
        serviceName,
        null,
        type,
        null,
        null,
        null,
        defined,
        null,
        casIndex);
  }

  /** Returns whether the check has exactly this status. */
  public boolean is(HealthStatus expected) {
    return status.equals(expected.text());
  }

  /**
   * Returns whether the servers turn this check critical when a session ends. The type alone does
   * not tell: servers before Consul 1.21 store it without the session's name, and so does a peer's
   * mark on newer ones.
   */
  public boolean followsSession() {
    return SESSION_TYPE.equals(type)
        && definition != null
        && JsonText.parse(definition.text()) instanceof JsonObject fields
        && fields.has(SESSION_NAME);
  }

  /** Returns whether this is a node check rather than a service check. */
  public boolean isOfNode() {
    return serviceId.isEmpty();
  }

  /** A check's interval and timeout as Go durations, or empty strings if unset. */
  public record Times(String interval, String timeout) {
    /** Returns the check's interval and timeout. As in Consul, the default timeout is omitted. */
    static Times of(HealthCheck check) {
      if (check.isTtl() || check.type().equals("alias")) {
        return new Times("", "");
      }
      boolean isDefault =
          check
              .timeout()
              .equals(
                  check.type().equals("script")
                      ? CheckTypeJson.SCRIPT_TIMEOUT_DEFAULT
                      : CheckTypeJson.TIMEOUT_DEFAULT);
      return new Times(
          GoDuration.text(check.interval()), isDefault ? "" : GoDuration.text(check.timeout()));
    }
  }

  /** Returns a {@link CheckReport#definition} containing only the check's interval and timeout. */
  public static String timesAsDefinition(HealthCheck check) {
    return ConsulJson.write(Times.of(check));
  }

  /**
   * Returns a copy with the interval and timeout taken from the given {@link
   * CheckReport#definition}.
   */
  public CheckJson withTimesOf(String given) {
    return with(ConsulJson.readResponse(JsonText.parse(validated(given).text()), Times.class));
  }

  /** Returns a copy with the interval and timeout taken from the given local check. */
  public CheckJson withTimesOf(HealthCheck check) {
    return with(Times.of(check));
  }

  /** Formats an unset duration as Consul does: "0s" for node checks and "" for service checks. */
  private String timeText(String time) {
    return time.isEmpty() && isOfNode() ? "0s" : time;
  }

  private CheckJson with(Times times) {
    return new CheckJson(
        node,
        checkId,
        name,
        status,
        notes,
        output,
        serviceId,
        serviceName,
        serviceTags,
        type,
        timeText(times.interval()),
        timeText(times.timeout()),
        exposedPort,
        definition,
        createIndex,
        modifyIndex);
  }

  /**
   * Converts a check from a server response. An unknown status counts as critical. Only a check
   * that {@link #followsSession} keeps the session type.
   *
   * @throws IllegalArgumentException if the catalog model rejects it
   */
  public CheckReport toReport() {
    boolean isUnlinked = SESSION_TYPE.equals(type) && !followsSession();
    CheckReport check =
        CheckReport.builder(checkId, known(status).orElse(HealthStatus.CRITICAL))
            .name(name)
            .type(isUnlinked ? "" : requireNonNullElse(type, ""))
            .notes(notes)
            .output(output)
            .build();
    return isOfNode() ? NodeChecks.mark(check) : check;
  }

  /**
   * Converts a check from a client request, with its output and definition.
   *
   * @throws IllegalArgumentException if the check is invalid; the message matches Consul's
   */
  public CheckReport toRegisteredReport() {
    JsonObject kept =
        definition == null
            ? new JsonObject()
            : Definition.normalize(
                Normalizer.object("Definition", JsonText.parse(definition.text())));
    if (checkId.isEmpty() && name.isEmpty()) {
      throw new IllegalArgumentException("Missing check name");
    }
    return CheckReport.builder(
            checkId.isEmpty() ? name : checkId,
            status.isEmpty() ? HealthStatus.CRITICAL : parseStatus(status))
        .name(name)
        .notes(notes)
        .output(output)
        .definition(kept.size() == 0 ? "" : kept.toString())
        .build();
  }

  /**
   * Parses a status in a client's request.
   *
   * @throws IllegalArgumentException if the status is invalid; the message matches Consul's
   */
  public static HealthStatus parseStatus(String text) {
    return known(text)
        .orElseThrow(() -> new IllegalArgumentException("Invalid check status: '" + text + "'"));
  }

  private static Optional<HealthStatus> known(String text) {
    return Arrays.stream(HealthStatus.values())
        .filter(status -> status.text().equals(text))
        .findFirst();
  }

  /**
   * A check definition (Consul: {@code HealthCheckDefinition}). Durations are strings or numbers.
   */
  @Ignored(unknownFields = true)
  private record Definition(
      @SerializedName("HTTP") String http,
      String method,
      String body,
      @SerializedName("TLSServerName") String tlsServerName,
      @SerializedName("TCP") String tcp,
      @SerializedName("UDP") String udp,
      @SerializedName("H2PING") String h2ping,
      @SerializedName("GRPC") String grpc,
      @SerializedName("OSService") String osService,
      String aliasNode,
      String aliasService,
      @SerializedName("TLSSkipVerify") boolean tlsSkipVerify,
      boolean disableRedirects,
      @SerializedName("TCPUseTLS") boolean tcpUseTls,
      @SerializedName("H2PingUseTLS") boolean h2pingUseTls,
      @SerializedName("GRPCUseTLS") boolean grpcUseTls,
      @Nullable JsonElement interval,
      @Nullable JsonElement timeout,
      @Nullable JsonElement deregisterCriticalServiceAfter,
      Map<String, List<String>> header) {

    /**
     * Removes unknown fields and zero values from the definition, as Consul does. Also strips the
     * headers, body and URL credentials, because the definition is visible to all members and
     * clients.
     */
    static JsonObject normalize(JsonObject given) {
      JsonObject json = ConsulJson.toTree(ConsulJson.readRequest(given, Definition.class));
      for (String name : List.of("Interval", "Timeout", "DeregisterCriticalServiceAfter")) {
        if (json.has(name)) {
          json.add(name, duration(name, json.get(name)));
        }
      }
      json.entrySet().removeIf(field -> Normalizer.isZero(field.getValue()));
      json.remove("Header");
      json.remove("Body");
      if (json.has("HTTP")) {
        json.addProperty("HTTP", json.get("HTTP").getAsString().replaceFirst("//[^/?#]*@", "//"));
      }
      return json;
    }

    private static JsonElement duration(String name, JsonElement value) {
      Duration duration = Normalizer.duration(name, value);
      if (duration.isNegative()) {
        throw new IllegalArgumentException(name + " (" + value + ") must be 0 to 292 years");
      }
      return new JsonPrimitive(GoDuration.text(duration));
    }
  }
}
