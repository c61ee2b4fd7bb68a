package io.paceline.gossip.internal.serf;

/** A cluster-wide keyring operation, sent as an internal Serf query. */
public enum KeyOperation {
  /** Adds a decryption key. */
  INSTALL("_serf_install-key"),
  /** Makes an installed key the primary key. */
  USE("_serf_use-key"),
  /** Removes a non-primary key. */
  REMOVE("_serf_remove-key"),
  /** Lists each member's keys. */
  LIST("_serf_list-keys");

  private final String queryName;

  KeyOperation(String queryName) {
    this.queryName = queryName;
  }

  public String queryName() {
    return queryName;
  }
}
