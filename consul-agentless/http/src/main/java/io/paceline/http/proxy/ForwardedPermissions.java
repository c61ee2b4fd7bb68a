package io.paceline.http.proxy;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.paceline.catalog.Bytes;
import io.paceline.common.concurrent.Futures;
import io.paceline.http.access.Permission;
import io.paceline.http.routing.HttpCall;
import java.io.IOException;
import java.io.StringReader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Checks the agent's own permissions before a write is forwarded. Consul's ACLs also apply, but
 * Consul may see only the default token, which all clients share.
 */
final class ForwardedPermissions {
  private ForwardedPermissions() {}

  /**
   * Throws a 403 if the client lacks a permission.
   *
   * @param deniesByDefault finds out whether Consul's default ACL policy is "deny"
   * @return a future that fails with a 403 if the write would be safe only under that policy
   */
  static CompletableFuture<Void> require(
      HttpCall call, Supplier<CompletableFuture<Boolean>> deniesByDefault) {
    if (call.isRead()) {
      return Futures.DONE;
    }
    String path = call.path();
    call.require(path.startsWith("/v1/query") ? Permission.OPERATE : Permission.REGISTER);
    if (call.caller().identity().permissions().coversAllServices()) {
      return Futures.DONE;
    }
    // By the time the write reaches Consul, the ID could belong to any service.
    if (path.startsWith("/v1/catalog/") || (path.equals("/v1/txn") && !hasOnlyKeys(call.body()))) {
      throw call.refuse("lacks the register:* permission");
    }
    // With the default token, the client could modify other services' keys and sessions.
    if (call.aclToken().isEmpty()) {
      throw call.refuse(
          "needs a Consul token of its own for this write, or the register:* permission");
    }
    // The client's token only restricts it if Consul enforces ACLs. Otherwise any token works.
    return deniesByDefault
        .get()
        .thenAccept(
            denies -> {
              if (!denies) {
                throw call.refuse(
                    "needs the register:* permission, because Consul's default ACL policy is allow");
              }
            });
  }

  /** Returns whether a transaction is KV-only. Streams the JSON to catch duplicate fields. */
  private static boolean hasOnlyKeys(Bytes transaction) {
    try (JsonReader json = new JsonReader(new StringReader(transaction.utf8()))) {
      json.setStrictness(Strictness.STRICT);
      for (json.beginArray(); json.hasNext(); json.endObject()) {
        for (json.beginObject(); json.hasNext(); json.skipValue()) {
          if (!json.nextName().equalsIgnoreCase("KV") && json.peek() != JsonToken.NULL) {
            return false;
          }
        }
      }
      return true;
    } catch (IOException | IllegalStateException e) {
      return false; // Consul might parse the body differently
    }
  }
}
