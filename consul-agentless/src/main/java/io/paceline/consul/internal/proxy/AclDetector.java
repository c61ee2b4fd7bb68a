package io.paceline.consul.internal.proxy;

import io.paceline.consul.ConsulException.Kind;
import io.paceline.consul.ReadConsistency;
import io.paceline.consul.internal.client.Alarm;
import io.paceline.consul.internal.client.ConsulRequest;
import io.paceline.consul.internal.client.ConsulResponse;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.Pending;
import io.paceline.consul.internal.client.ServerGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether the Consul servers enforce ACLs. Thread-safe.
 *
 * <p>The answer "ACL support disabled" is not enough, because it describes only the agent that
 * responds, which may be a client agent without an {@code acl} block. The servers must also accept
 * a read with an invented token. That read is repeated every 30 s until they reject it. From then
 * on, ACLs count as enabled until this process ends.
 */
final class AclDetector {
  private static final Duration RETRY = Duration.ofSeconds(2);

  private final ServerGroup servers;
  private final Alarm next;

  /** The last answer. Until there is one, it holds the outcome of the first attempt. */
  private volatile CompletableFuture<Boolean> enabled = new CompletableFuture<>();

  private boolean answered; // confined to the driver thread

  AclDetector(ServerGroup servers) {
    this.servers = servers;
    this.next = new Alarm(servers.driver(), this::detect);
    servers.driver().execute(this::detect);
  }

  /** Returns whether ACLs are enabled. The future fails if no server has answered yet. */
  CompletableFuture<Boolean> enabled() {
    return enabled;
  }

  private void detect() {
    ConsulRequest read =
        ConsulRequest.get(servers.requestDeadline(), "catalog", "nodes")
            .matchingNoNode()
            .with(ReadConsistency.STALE)
            .with(ConsulToken.INVENTED);
    Pending<ConsulResponse> accepted = servers.send(read);
    (answered ? accepted.map(ok -> false) : accepted.then(ok -> authorizes()))
        .recover(e -> e.kind() == Kind.DENIED ? Pending.of(true) : Pending.failed(e))
        .onResult(
            result -> {
              answered = true;
              enabled.complete(result);
              enabled = CompletableFuture.completedFuture(result);
              if (!result) {
                next.set(AclAuthorizer.TTL.toNanos());
              }
            },
            failure -> {
              enabled.completeExceptionally(failure);
              next.set((answered ? AclAuthorizer.TTL : RETRY).toNanos());
            });
  }

  /**
   * Returns whether the responding agent evaluates ACLs. Servers in a secondary datacenter can
   * accept an invented token while they are cut off from the primary datacenter.
   */
  private Pending<Boolean> authorizes() {
    return servers
        .send(AclAuthorizer.request(ConsulToken.ANONYMOUS, List.of()))
        .handle(
            ok -> Pending.of(true),
            e -> e.kind() == Kind.ACLS_DISABLED ? Pending.of(false) : Pending.failed(e));
  }
}
