package io.paceline.gossip.serf;

import io.paceline.common.collect.OrderedMap;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.message.KeyResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of a {@link KeyOperation}.
 *
 * @param responses the response of each member, in order of arrival
 * @param unresponsive the alive or leaving members that did not respond, ordered by name; they may
 *     lack the key
 */
public record KeyResponses(Map<String, KeyResponse> responses, List<String> unresponsive) {
  public KeyResponses {
    responses = OrderedMap.copyOf(responses);
    unresponsive = List.copyOf(unresponsive);
  }

  /**
   * Returns how many members have each key, by its base64 text. The map is populated only when keys
   * are listed.
   */
  public Map<String, Integer> keyCounts() {
    Map<String, Integer> counts = new TreeMap<>();
    responses
        .values()
        .forEach(response -> response.keys().forEach(key -> counts.merge(key, 1, Integer::sum)));
    return counts;
  }

  /**
   * Returns how many members encrypt with each key, by its base64 text. The map is populated only
   * when keys are listed.
   */
  public Map<String, Integer> primaryKeyCounts() {
    Map<String, Integer> counts = new TreeMap<>();
    for (KeyResponse response : responses.values()) {
      if (!response.primaryKey().isEmpty()) {
        counts.merge(response.primaryKey(), 1, Integer::sum);
      }
    }
    return counts;
  }

  /** Returns the report for the caller of the operation. */
  public KeyringReport report() {
    Map<String, String> errors = new LinkedHashMap<>();
    responses.forEach(
        (member, response) -> {
          if (!response.result()) {
            errors.put(member, response.message());
          }
        });
    return KeyringReport.of(
        List.copyOf(responses.keySet()), unresponsive, errors, keyCounts(), primaryKeyCounts());
  }
}
