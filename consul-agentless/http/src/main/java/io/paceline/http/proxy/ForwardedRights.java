package io.paceline.http.proxy;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.paceline.catalog.Bytes;
import io.paceline.common.concurrent.Futures;
import io.paceline.http.access.Right;
import io.paceline.http.routing.HttpCall;
import java.io.IOException;
import java.io.StringReader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The rights that a write needs at the agent before it is passed through. Consul's ACLs then decide
 * as well, but they may see only the default token, which all clients share.
 */
final class ForwardedRights {
  private ForwardedRights() {}

  /**
   * Throws the 403 if the client lacks a right.
   *
   * @param deniesByDefault finds out whether Consul's default ACL policy is "deny"
   * @return fails with the 403 if the write would be safe only under that policy
   */
  static CompletableFuture<Void> require(
      HttpCall call, Supplier<CompletableFuture<Boolean>> deniesByDefault) {
    if (call.isRead()) {
      return Futures.DONE;
    }
    String path = call.path();
    call.require(path.startsWith("/v1/query") ? Right.OPERATE : Right.REGISTER);
    if (call.caller().identity().rights().coversAllServices()) {
      return Futures.DONE;
    }
    // An ID may belong to any service when the write arrives at Consul.
    if (path.startsWith("/v1/catalog/") || (path.equals("/v1/txn") && !hasOnlyKeys(call.body()))) {
      throw call.refuse("lacks the right register:*");
    }
    // With the default token, it could change the keys and destroy the sessions of other services.
    if (call.aclToken().isEmpty()) {
      throw call.refuse("needs a Consul token of its own for this write, or the right register:*");
    }
    // Its own token restricts it only if Consul enforces ACLs. Otherwise, an invented one would do.
    return deniesByDefault
        .get()
        .thenAccept(
            denies -> {
              if (!denies) {
                throw call.refuse(
                    "needs the right register:*, because Consul's default ACL policy is allow");
              }
            });
  }

  /** Reads tokens and not a tree, which would keep only the last of two fields with one name. */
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
      return false; // Consul may read it differently
    }
  }
}
