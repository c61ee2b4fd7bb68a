package io.paceline.consul.internal.register;

import io.paceline.consul.ConsulException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A write that keeps the catalog from reaching the desired state.
 *
 * @param action a description of the write, such as "register service web"
 * @param reason the server or network error, which may quote a response
 */
public record FailedWrite(String action, ConsulException.Kind kind, String reason) {
  private static final Pattern MISSING_PERMISSION =
      Pattern.compile("lacks permission '([a-z]{1,16}:(?:read|write))'");

  FailedWrite(String action, ConsulException cause) {
    this(action, cause.kind(), String.valueOf(cause.getMessage()));
  }

  /**
   * Describes the failure for clients that have no token. Of a response, which may identify a
   * token, it repeats only the name of a missing permission.
   */
  public String summary() {
    return "could not "
        + action
        + switch (kind) {
          case DENIED -> ": " + denial();
          case UNREACHABLE -> ": no server responds";
          case RATE_LIMITED, OVERLOADED -> ": the servers are overloaded";
          case SERVER_ERROR -> ": the servers report an error, which the log quotes";
          case REJECTED -> ": the servers reject it as invalid, and the log quotes them";
          case BAD_RESPONSE, ACLS_DISABLED, NOT_FOUND, CONFLICT, CANCELLED ->
              "; the log has the reason";
        };
  }

  private String denial() {
    Matcher permission = MISSING_PERMISSION.matcher(reason);
    return permission.find()
        ? "its ACL token lacks the permission " + permission.group(1)
        : "Consul denies the write; check the ACL token's permissions";
  }

  @Override
  public String toString() {
    return "could not " + action + ": " + reason;
  }
}
