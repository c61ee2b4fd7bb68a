package io.paceline.http.internal.access;

import io.paceline.consul.internal.message.AclPermission;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Asks the Consul servers what one caller's token may do.
 *
 * @param node the name of the agent's node in Consul
 * @param denied returns those of the given permissions that the token lacks; the future fails if
 *     there is any doubt
 */
public record AclCheck(
    String node, Function<Set<AclPermission>, CompletableFuture<Set<AclPermission>>> denied) {
  /** Returns the permission to change the agent's node. */
  public AclPermission writeNode() {
    return new AclPermission("node", node, "write");
  }
}
