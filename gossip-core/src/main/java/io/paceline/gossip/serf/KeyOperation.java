package io.paceline.gossip.serf;

/** An operation on the keyrings of all members, sent as one of Serf's internal queries. */
public enum KeyOperation {
  /** Add a key for decryption. */
  INSTALL("_serf_install-key"),
  /** Make an installed key the primary key. */
  USE("_serf_use-key"),
  /** Remove a key other than the primary key. */
  REMOVE("_serf_remove-key"),
  /** List the keys of each member. */
  LIST("_serf_list-keys");

  private final String queryName;

  KeyOperation(String queryName) {
    this.queryName = queryName;
  }

  public String queryName() {
    return queryName;
  }
}
