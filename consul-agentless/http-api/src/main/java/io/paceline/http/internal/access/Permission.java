package io.paceline.http.internal.access;

/** The permission that a client needs to use a route. */
public enum Permission {
  /** Requires no permission. Only for routes that expose no cluster data, such as probes. */
  NONE,
  /** Allows reading the catalog, the member list and metrics. */
  READ,
  /** Allows registering at least one service. The handler checks each service it changes. */
  REGISTER,
  /** Allows administering the agent and the cluster. Implies the read and register permissions. */
  OPERATE,
  /** Allows managing gossip keys. Like {@link #OPERATE}, but always requires a token. */
  KEYS
}
