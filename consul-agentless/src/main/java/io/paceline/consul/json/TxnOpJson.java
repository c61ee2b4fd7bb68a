package io.paceline.consul.json;

import com.google.gson.annotations.SerializedName;
import org.jspecify.annotations.Nullable;

/** One operation in the body of {@code PUT /v1/txn} (Consul: {@code TxnOp}). One part is set. */
public record TxnOpJson(@Nullable NodeOp node, @Nullable CheckOp check) {
  /** Consul: {@code NodeTxnOp}. */
  public record NodeOp(String verb, NodeVersion node) {}

  /** A node as it was at one index. */
  public record NodeVersion(@SerializedName("ID") String id, String node, long modifyIndex) {}

  /** Consul: {@code CheckTxnOp}. */
  public record CheckOp(String verb, CheckJson check) {}

  /** Writes a check if the stored one still has its {@code ModifyIndex}. */
  public static TxnOpJson compareAndSet(CheckJson check) {
    return new TxnOpJson(null, new CheckOp("cas", check));
  }

  /** Removes a node if the stored one still has its {@code ModifyIndex}. */
  public static TxnOpJson compareAndDelete(NodeJson node) {
    NodeVersion version = new NodeVersion(node.id(), node.node(), node.modifyIndex());
    return new TxnOpJson(new NodeOp("delete-cas", version), null);
  }
}
