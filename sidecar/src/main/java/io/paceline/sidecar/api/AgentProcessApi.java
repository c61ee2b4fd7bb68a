package io.paceline.sidecar.api;

import com.google.gson.annotations.SerializedName;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The {@code /v1/agent/} endpoints that describe, reload and stop the agent process. */
public final class AgentProcessApi {
  private final Supplier<CompletableFuture<ReloadReport>> onReload;
  private final Supplier<CompletableFuture<Void>> onLeave;

  /**
   * Creates the endpoints.
   *
   * @param onReload reloads the agent's files
   * @param onLeave leaves the cluster and stops the agent; completes after the leave broadcast
   */
  public AgentProcessApi(
      Supplier<CompletableFuture<ReloadReport>> onReload,
      Supplier<CompletableFuture<Void>> onLeave) {
    this.onReload = onReload;
    this.onLeave = onLeave;
  }

  public void addTo(Router.Builder routes) {
    routes
        .put(
            "/v1/agent/leave",
            Permission.OPERATE,
            _ -> onLeave.get().thenApply(_ -> HttpReply.empty()))
        .get(
            "/v1/agent/host",
            Permission.READ,
            call -> CompletableFuture.completedStage(HttpReply.json(call, host())))
        .write(
            "/v1/agent/reload",
            Permission.OPERATE,
            call -> onReload.get().thenApply(report -> reloaded(call, report)));
  }

  private record HostInfo(
      Map<String, String> host,
      @SerializedName("CPU") List<Map<String, Integer>> cpu,
      long collectionTime) {}

  /** Returns the subset of Consul's host information that is available to a JVM. */
  private static HostInfo host() {
    Map<String, String> host = new LinkedHashMap<>();
    host.put("os", System.getProperty("os.name").toLowerCase(Locale.ROOT));
    host.put("kernelVersion", System.getProperty("os.version"));
    host.put("kernelArch", System.getProperty("os.arch"));
    return new HostInfo(
        host,
        List.of(Map.of("cores", Runtime.getRuntime().availableProcessors())),
        TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()));
  }

  /**
   * Builds the response to a reload. As in Consul, the response is empty on success, unless the
   * client requests a report.
   */
  private static HttpReply reloaded(HttpCall call, ReloadReport report) {
    if (call.has("report")) {
      return HttpReply.json(call, report);
    }
    return report.errors().isEmpty()
        ? HttpReply.empty()
        : HttpReply.text(500, String.join("\n", report.errors()));
  }
}
