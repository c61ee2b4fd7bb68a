package io.paceline.http.internal.blocking;

import io.paceline.http.internal.routing.HttpCall;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Identifies a query by its path and the parameters that affect the response content. */
record QueryKey(String path, Map<String, List<String>> parameters) {
  private static final Set<String> IGNORED =
      Set.of("index", "hash", "wait", "token", "stale", "consistent", "cached", Watchers.PARAMETER);

  private static final int OVERHEAD_BYTES = 300;
  private static final int PARAMETER_OVERHEAD_BYTES = 150;

  static QueryKey of(HttpCall call) {
    Map<String, List<String>> parameters = call.query();
    if (!Collections.disjoint(IGNORED, parameters.keySet())) {
      parameters = new LinkedHashMap<>(parameters);
      parameters.keySet().removeAll(IGNORED);
    }
    return new QueryKey(call.path(), parameters);
  }

  /** Returns this key's estimated size in bytes. */
  int bytes() {
    int bytes = OVERHEAD_BYTES + 2 * path.length();
    for (Map.Entry<String, List<String>> parameter : parameters.entrySet()) {
      for (String value : parameter.getValue()) {
        bytes += PARAMETER_OVERHEAD_BYTES + 2 * (parameter.getKey().length() + value.length());
      }
    }
    return bytes;
  }
}
