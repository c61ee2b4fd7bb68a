package io.paceline.gossip.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sends the {@code who} query from a Serf agent, retrying until all targets respond.
 *
 * <p>Retries are needed because anti-entropy does not recover missed queries. With the test
 * profile, each member transmits a query twice. If the originator sends both copies to one peer and
 * that peer sends both back, the third member never receives the query. Unlike Paceline, a Serf
 * agent does not resend it.
 *
 * <p>A response from a member that is not a target fails the test immediately.
 */
final class RepeatedQueries {
  private final SerfAgent agent;
  private final Duration timeout;

  RepeatedQueries(SerfAgent agent, Duration timeout) {
    this.agent = agent;
    this.timeout = timeout;
  }

  /** Retries the query until exactly the given members have acked, and have responded. */
  void ask(Set<String> acking, Set<String> responding, String... options) {
    await()
        .atMost(timeout)
        .until(
            () -> ask(options),
            result -> {
              assertThat(acking).containsAll(acks(result));
              assertThat(responding).containsAll(answers(result).keySet());
              return acks(result).containsAll(acking)
                  && answers(result).size() == responding.size();
            });
  }

  private JsonObject ask(String... options) throws IOException {
    String[] all = concat(new String[] {"-format=json", "-timeout=2s"}, options);
    String text = agent.runSuccessfully("query", concat(all, "who", "are you"));
    return new Gson().fromJson(text, JsonObject.class);
  }

  private static List<String> acks(JsonObject result) {
    JsonElement acks = result.get("Acks");
    JsonArray names = acks.isJsonArray() ? acks.getAsJsonArray() : new JsonArray();
    return names.asList().stream().map(JsonElement::getAsString).toList();
  }

  private static Map<String, JsonElement> answers(JsonObject result) {
    return result.getAsJsonObject("Responses").asMap();
  }

  static String[] concat(String[] first, String... second) {
    String[] all = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, all, first.length, second.length);
    return all;
  }
}
