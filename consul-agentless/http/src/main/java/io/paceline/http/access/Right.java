package io.paceline.http.access;

/** What a route requires of its client. */
public enum Right {
  /** Nothing. Only for routes that show no data of the cluster, such as probes. */
  NONE,
  /** Reading the catalog, the members and the metrics. */
  READ,
  /** Registering at least one service. The handler then checks the services that it changes. */
  REGISTER,
  /** Administering the agent and the cluster. It includes reading and registering. */
  OPERATE,
  /** Listing and changing the gossip keys: {@link #OPERATE}, but never without a token. */
  KEYS
}
