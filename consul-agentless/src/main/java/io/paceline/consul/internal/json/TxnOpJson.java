package io.paceline.consul.internal.json;

import com.google.gson.annotations.SerializedName;
import org.jspecify.annotations.Nullable;

/**
 * One operation in the body of {@code PUT /v1/txn} (Consul: {@code TxnOp}). Exactly one field is
 * set.
 */
public record TxnOpJson(
    @Nullable NodeOp node, @Nullable CheckOp check, @SerializedName("KV") @Nullable KeyOp key) {
  /** A node operation in a transaction (Consul: {@code NodeTxnOp}). */
  public record NodeOp(String verb, NodeJson node) {}

  /** A check operation in a transaction (Consul: {@code CheckTxnOp}). */
  public record CheckOp(String verb, CheckJson check) {}

  /** A key/value operation in a transaction (Consul: {@code KVTxnOp}). */
  public record KeyOp(String verb, String key, String session) {}

  /** Returns an operation that writes a check. */
  public static TxnOpJson set(CheckJson check) {
    return new TxnOpJson(null, new CheckOp("set", check), null);
  }

  /** Returns an operation that writes a check only if its {@code ModifyIndex} is unchanged. */
  public static TxnOpJson compareAndSet(CheckJson check) {
    return new TxnOpJson(null, new CheckOp("cas", check), null);
  }

  /** Returns an operation that writes a node only if its {@code ModifyIndex} is unchanged. */
  public static TxnOpJson compareAndSet(NodeJson node) {
    return new TxnOpJson(new NodeOp("cas", node), null, null);
  }

  /** Returns an operation that deletes a node only if its {@code ModifyIndex} is unchanged. */
  public static TxnOpJson compareAndDelete(NodeJson node) {
    return new TxnOpJson(new NodeOp("delete-cas", node), null, null);
  }

  /** Returns an operation that writes an empty key, unless another session holds it. */
  public static TxnOpJson lock(String key, String session) {
    return new TxnOpJson(null, null, new KeyOp("lock", key, session));
  }

  /** Returns an operation that fails unless the key exists, and no session holds it. */
  public static TxnOpJson requireReleased(String key) {
    return new TxnOpJson(null, null, new KeyOp("check-session", key, ""));
  }

  /** Returns an operation that deletes a key, if it exists. */
  public static TxnOpJson deleteKey(String key) {
    return new TxnOpJson(null, null, new KeyOp("delete", key, ""));
  }
}
