package io.paceline.consul.internal.json;

import org.jspecify.annotations.Nullable;

/**
 * One operation in the body of {@code PUT /v1/txn} (Consul: {@code TxnOp}). Exactly one field is
 * set.
 */
public record TxnOpJson(@Nullable NodeOp node, @Nullable CheckOp check) {
  /** A node operation in a transaction (Consul: {@code NodeTxnOp}). */
  public record NodeOp(String verb, NodeJson node) {}

  /** A check operation in a transaction (Consul: {@code CheckTxnOp}). */
  public record CheckOp(String verb, CheckJson check) {}

  /** Returns an operation that writes a check only if its {@code ModifyIndex} is unchanged. */
  public static TxnOpJson compareAndSet(CheckJson check) {
    return new TxnOpJson(null, new CheckOp("cas", check));
  }

  /** Returns an operation that writes a node only if its {@code ModifyIndex} is unchanged. */
  public static TxnOpJson compareAndSet(NodeJson node) {
    return new TxnOpJson(new NodeOp("cas", node), null);
  }

  /** Returns an operation that deletes a node only if its {@code ModifyIndex} is unchanged. */
  public static TxnOpJson compareAndDelete(NodeJson node) {
    return new TxnOpJson(new NodeOp("delete-cas", node), null);
  }
}
