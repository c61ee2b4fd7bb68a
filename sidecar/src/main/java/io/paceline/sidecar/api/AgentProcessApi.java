package io.paceline.sidecar.api;

import com.google.gson.stream.JsonWriter;
import io.paceline.http.json.Json;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The endpoints of {@code /v1/agent/} that describe, reload and end the agent's process. */
public final class AgentProcessApi {
  private final String version;
  private final Supplier<CompletableFuture<List<String>>> onReload;
  private final Supplier<CompletableFuture<Void>> onLeave;

  /**
   * The endpoints of one agent.
   *
   * @param onReload reloads service files and update keys; completes with one message per error
   * @param onLeave leaves the cluster and stops the agent; completes after the leave broadcast
   */
  public AgentProcessApi(
      String version,
      Supplier<CompletableFuture<List<String>>> onReload,
      Supplier<CompletableFuture<Void>> onLeave) {
    this.version = version;
    this.onReload = onReload;
    this.onLeave = onLeave;
  }

  public void addTo(Router.Builder routes) {
    routes
        .put("/v1/agent/leave", call -> onLeave.get().thenApply(left -> HttpReply.empty()))
        .get("/v1/agent/version", call -> CompletableFuture.completedStage(version(call)))
        .get(
            "/v1/agent/host",
            call -> CompletableFuture.completedStage(Json.reply(call, AgentProcessApi::host)))
        .write("/v1/agent/reload", call -> onReload.get().thenApply(AgentProcessApi::reloaded));
  }

  private HttpReply version(HttpCall call) {
    return Json.reply(
        call,
        out -> {
          out.beginObject();
          out.name("SHA").value("");
          out.name("BuildDate").value("1970-01-01T00:00:01Z");
          out.name("HumanVersion").value(version);
          out.name("FIPS").value("");
          out.endObject();
        });
  }

  /** The part of Consul's host information that a JVM knows. */
  private static void host(JsonWriter out) throws IOException {
    out.beginObject();
    out.name("Host").beginObject();
    out.name("os").value(System.getProperty("os.name").toLowerCase(Locale.ROOT));
    out.name("kernelVersion").value(System.getProperty("os.version"));
    out.name("kernelArch").value(System.getProperty("os.arch"));
    out.endObject();
    out.name("CPU").beginArray().beginObject();
    out.name("cores").value(Runtime.getRuntime().availableProcessors());
    out.endObject().endArray();
    out.name("CollectionTime").value(TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()));
    out.endObject();
  }

  private static HttpReply reloaded(List<String> errors) {
    return errors.isEmpty() ? HttpReply.empty() : HttpReply.text(500, String.join("\n", errors));
  }
}
