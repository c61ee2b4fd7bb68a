package io.paceline.consul.internal.json;

import com.google.gson.annotations.SerializedName;
import org.jspecify.annotations.Nullable;

/**
 * One operation in the body of {@code PUT /v1/txn} (Consul: {@code TxnOp}). Exactly one field is
 * set.
 */
public record TxnOpJson(@Nullable NodeOp node, @Nullable CheckOp check) {
  /** A node operation in a transaction (Consul: {@code NodeTxnOp}). */
  public record NodeOp(String verb, NodeVersion node) {}

  /** Identifies a version of a node by its modify index. */
  public record NodeVersion(@SerializedName("ID") String id, String node, long modifyIndex) {}

  /** A check operation in a transaction (Consul: {@code CheckTxnOp}). */
  public record CheckOp(String verb, CheckJson check) {}

  /** Returns an operation that writes a check only if its {@code ModifyIndex} is unchanged. */
  public static TxnOpJson compareAndSet(CheckJson check) {
    return new TxnOpJson(null, new CheckOp("cas", check));
  }

  /** Returns an operation that deletes a node only if its {@code ModifyIndex} is unchanged. */
  public static TxnOpJson compareAndDelete(NodeJson node) {
    NodeVersion version = new NodeVersion(node.id(), node.node(), node.modifyIndex());
    return new TxnOpJson(new NodeOp("delete-cas", version), null);
  }
}
