package io.paceline.consul.json;

import com.google.gson.annotations.SerializedName;
import org.jspecify.annotations.Nullable;

/** One operation in the body of {@code PUT /v1/txn} (Consul: {@code TxnOp}). One part is set. */
public record TxnOpJson(
    @Nullable NodeOp node, @Nullable ServiceOp service, @Nullable CheckOp check) {
  /** Consul: {@code NodeTxnOp}. */
  public record NodeOp(String verb, NodeVersion node) {}

  /** A node as it was at one index. */
  public record NodeVersion(@SerializedName("ID") String id, String node, long modifyIndex) {}

  /** Consul: {@code ServiceTxnOp}. */
  public record ServiceOp(String verb, String node, ServiceJson service) {}

  /** Consul: {@code CheckTxnOp}. */
  public record CheckOp(String verb, CheckJson check) {}

  /** Writes a service at a node. */
  public static TxnOpJson set(String node, ServiceJson service) {
    return new TxnOpJson(null, new ServiceOp("set", node, service), null);
  }

  /** Writes a check. */
  public static TxnOpJson set(CheckJson check) {
    return new TxnOpJson(null, null, new CheckOp("set", check));
  }

  /** Writes a check if the stored one still has its {@code ModifyIndex}. */
  public static TxnOpJson compareAndSet(CheckJson check) {
    return new TxnOpJson(null, null, new CheckOp("cas", check));
  }

  /** Removes a node if the stored one still has its {@code ModifyIndex}. */
  public static TxnOpJson compareAndDelete(NodeJson node) {
    NodeVersion version = new NodeVersion(node.id(), node.node(), node.modifyIndex());
    return new TxnOpJson(new NodeOp("delete-cas", version), null, null);
  }
}
