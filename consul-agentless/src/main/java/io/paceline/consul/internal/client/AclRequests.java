package io.paceline.consul.internal.client;

import static io.paceline.consul.ReadConsistency.STALE;

import io.paceline.consul.ConsulException;
import io.paceline.consul.ConsulException.Kind;
import io.paceline.consul.internal.driver.DriverFuture;
import io.paceline.consul.internal.driver.DriverFuture.Done;
import io.paceline.consul.internal.json.AclAuthorizationJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.message.AclPermission;
import io.paceline.consul.internal.message.ConsulRequest;
import io.paceline.consul.internal.message.ConsulResponse;
import io.paceline.consul.internal.message.ConsulToken;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Gatherers;

/**
 * Asks the servers about their ACLs, and caches nothing. Use it on the driver thread.
 *
 * @param deadline the timeout of each request
 * @param send sends a request to a server
 */
public record AclRequests(
    Duration deadline, Function<ConsulRequest, DriverFuture<ConsulResponse>> send) {
  /** The maximum number of permissions that Consul accepts in one request. */
  public static final int MAX_BATCH_SIZE = 64;

  /**
   * Has a server evaluate a token's rules, one batch of permissions at a time. Servers without ACLs
   * fail the request with {@code ACLS_DISABLED}, and log an error.
   *
   * @param onDecision receives each permission, and whether the token has it
   */
  public DriverFuture<Done> authorize(
      ConsulToken token,
      List<AclPermission> permissions,
      BiConsumer<AclPermission, Boolean> onDecision) {
    return DriverFuture.forEach(
        permissions.stream().gather(Gatherers.windowFixed(MAX_BATCH_SIZE)).toList(),
        batch -> authorizeBatch(token, batch, onDecision));
  }

  private DriverFuture<Done> authorizeBatch(
      ConsulToken token, List<AclPermission> batch, BiConsumer<AclPermission, Boolean> onDecision) {
    String body = ConsulJson.write(batch.stream().map(AclPermission::toJson).toList());
    return send.apply(
            ConsulRequest.post(deadline, body, "internal", "acl", "authorize").with(token))
        .map(
            response -> {
              List<AclAuthorizationJson> answers = response.asList(AclAuthorizationJson.class);
              if (answers.size() != batch.size()) {
                throw new ConsulException(Kind.BAD_RESPONSE, "the response lacks decisions");
              }
              for (int i = 0; i < batch.size(); i++) {
                onDecision.accept(batch.get(i), Boolean.TRUE.equals(answers.get(i).allow()));
              }
              return Done.DONE;
            });
  }

  /**
   * Returns whether the servers have ACLs enabled, which they show by rejecting a made-up token.
   * Servers without ACLs log nothing for this request.
   */
  public DriverFuture<Boolean> areEnabled() {
    ConsulRequest read = ConsulRequest.get(deadline, "catalog", "nodes").matchingNoNode();
    return send.apply(read.with(STALE).with(ConsulToken.INVENTED))
        .handle(
            _ -> DriverFuture.of(false),
            e -> e.kind() == Kind.DENIED ? DriverFuture.of(true) : DriverFuture.failed(e));
  }
}
