package io.paceline.gossip.internal.message;

import java.util.List;

/**
 * A member's response to one of Serf's internal key queries.
 *
 * @param result whether the operation succeeded
 * @param message the error or a remark; may be empty
 * @param keys all keys in base64; empty unless the query lists keys
 * @param primaryKey the key used for encryption, in base64; empty unless the query lists keys
 */
public record KeyResponse(boolean result, String message, List<String> keys, String primaryKey) {
  public KeyResponse {
    keys = List.copyOf(keys);
  }

  /** Returns a string representation that shows only the key count, because the keys are secret. */
  @Override
  public String toString() {
    return "KeyResponse[result=" + result + ", message=" + message + ", keys=" + keys.size() + "]";
  }
}
