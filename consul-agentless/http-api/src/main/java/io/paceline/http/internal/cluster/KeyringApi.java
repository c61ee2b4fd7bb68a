package io.paceline.http.internal.cluster;

import com.google.gson.annotations.SerializedName;
import io.paceline.catalog.Bytes;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.Ignored;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.internal.wire.KeyFingerprint;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/operator/keyring}, which manages the gossip keys of all members. GET lists the
 * keys, POST installs a key, PUT makes a key the primary key, and DELETE removes a key. Keys are
 * accepted only in request bodies and never appear in error messages. GET returns only fingerprints
 * unless {@code ?reveal} is set.
 */
public final class KeyringApi {
  private final GossipNode node;
  private final String datacenter;

  public KeyringApi(GossipNode node, String datacenter) {
    this.node = node;
    this.datacenter = datacenter;
  }

  public void addTo(Router.Builder routes) {
    routes.any("/v1/operator/keyring", Permission.KEYS, this::operate);
  }

  /** Adds the endpoint that manages Paceline's keys, even if Consul's API is forwarded. */
  public void addOwnRoutes(Router.Builder routes) {
    routes.any("/v1/paceline/keyring", Permission.KEYS, this::operate);
  }

  private CompletionStage<HttpReply> operate(HttpCall call) {
    if (call.method().equals("GET")) {
      return node.listKeys().handle((report, failure) -> listing(call, known(report, failure)));
    }
    byte[] key = key(call);
    call.caller().changes("key " + KeyFingerprint.of(Bytes.wrap(key)));
    return switch (call.method()) {
      case "POST" -> done(node.installKey(key));
      case "PUT" -> done(node.useKey(key));
      case "DELETE" -> done(node.removeKey(key));
      default -> throw new HttpProblem(405, "method " + call.method() + " not allowed");
    };
  }

  @Ignored(unknownFields = true)
  private record KeyRequest(String key) {}

  private static byte[] key(HttpCall call) {
    String key = ConsulJson.readRequest(call.body(), KeyRequest.class).key();
    if (key.isEmpty()) {
      throw new HttpProblem(400, "Missing Key");
    }
    try {
      return Base64.getDecoder().decode(key);
    } catch (IllegalArgumentException _) {
      throw new HttpProblem(400, "Key must be base64 of 16, 24 or 32 bytes");
    }
  }

  private static CompletionStage<HttpReply> done(CompletionStage<KeyringReport> operation) {
    return operation.handle(
        (reported, failure) -> {
          KeyringReport report = known(reported, failure);
          return report.isComplete()
              ? HttpReply.empty()
              : HttpReply.text(500, describeFailures(report));
        });
  }

  /**
   * Returns the report, or throws a 400 if the operation failed, for example because the node has
   * no keys.
   */
  private static KeyringReport known(@Nullable KeyringReport report, @Nullable Throwable failure) {
    if (report != null) {
      return report;
    }
    throw new HttpProblem(
        400, failure == null ? "the key operation returned no result" : message(failure));
  }

  private static String message(Throwable failure) {
    return String.valueOf(Futures.unwrap(failure).getMessage());
  }

  /** Lists the members on which the operation failed. */
  private static String describeFailures(KeyringReport report) {
    StringBuilder text =
        new StringBuilder("the operation did not succeed on all members; retry it:");
    report.unresponsive().forEach(name -> text.append(' ').append(name).append(" did not answer;"));
    report.errors().forEach((name, error) -> text.append(" " + name + ": " + error + ";"));
    return text.toString();
  }

  private record Listing(
      @SerializedName("WAN") boolean wan,
      String datacenter,
      String segment,
      Map<String, String> messages,
      Map<String, Integer> keys,
      Map<String, Integer> primaryKeys,
      int numNodes) {}

  private HttpReply listing(HttpCall call, KeyringReport report) {
    Map<String, String> messages = new LinkedHashMap<>();
    report.unresponsive().forEach(silent -> messages.put(silent, "did not answer"));
    boolean reveal = List.of("", "1", "true").contains(call.parameter("reveal").orElse("false"));
    if (reveal) {
      call.audit("revealed the keys");
    }
    int members = report.responded().size() + report.unresponsive().size();
    return HttpReply.json(
        call,
        List.of(
            new Listing(
                false,
                datacenter,
                "",
                messages,
                reveal ? report.keyCounts() : byFingerprint(report.keyCounts()),
                reveal ? report.primaryKeyCounts() : byFingerprint(report.primaryKeyCounts()),
                members)));
  }

  private static Map<String, Integer> byFingerprint(Map<String, Integer> byKey) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    byKey.forEach((key, count) -> counts.merge(KeyFingerprint.ofBase64(key), count, Integer::sum));
    return counts;
  }
}
