package io.paceline.consul.internal.json;

import com.google.gson.annotations.SerializedName;
import io.paceline.consul.internal.json.Unsupported.Feature;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a check that the agent runs (Consul: {@code CheckType}). Script and Docker
 * checks are rejected on purpose: access to the API must not allow a client to run programs. {@code
 * WatchConnection} is a Paceline extension.
 */
@Unsupported(
    feature = Feature.SCRIPT,
    fields = {"Args", "ScriptArgs", "Script", "DockerContainerID"})
@Unsupported(feature = Feature.OS_SERVICE, fields = "OSService")
@Unsupported(
    feature = Feature.MESH,
    fields = {"ExposedPort", "ProxyHTTP", "ProxyGRPC"})
@Unsupported(
    feature = Feature.TENANCY,
    fields = {"Namespace", "Partition"})
// Ignored because ACLs and scripts are not supported here, and output is always capped at 512
// bytes.
@Ignored({"Token", "Shell", "OutputMaxSize"})
public record CheckTypeJson(
    @SerializedName(value = "CheckID", alternate = "ID") String id,
    String name,
    String notes,
    @SerializedName("ServiceID") String serviceId,
    String status,
    String aliasNode,
    String aliasService,
    @SerializedName("TTL") Duration ttl,
    Duration interval,
    Duration timeout,
    Duration deregisterCriticalServiceAfter,
    int successBeforePassing,
    int failuresBeforeCritical,
    int failuresBeforeWarning,
    @SerializedName("HTTP") String http,
    String method,
    String body,
    Map<String, List<String>> header,
    boolean disableRedirects,
    @SerializedName("TCP") String tcp,
    @SerializedName("TCPUseTLS") boolean tcpUseTls,
    @SerializedName("UDP") String udp,
    @SerializedName("GRPC") String grpc,
    @SerializedName("GRPCUseTLS") boolean grpcUseTls,
    @SerializedName("H2PING") String h2ping,
    @SerializedName("H2PingUseTLS") @Nullable Boolean h2pingUseTls,
    @SerializedName("TLSServerName") String tlsServerName,
    @SerializedName("TLSSkipVerify") boolean tlsSkipVerify,
    @Nullable Boolean watchConnection) {

  /** The default check timeout, as in Consul. */
  public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);

  /** The default timeout for script checks, as in Consul. */
  public static final Duration SCRIPT_TIMEOUT_DEFAULT = Duration.ofSeconds(30);
}
