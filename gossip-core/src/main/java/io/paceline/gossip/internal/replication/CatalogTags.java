package io.paceline.gossip.internal.replication;

import io.paceline.catalog.internal.snapshot.MemberNode;

/** The reserved member tags that describe a member to the catalogs of its peers. */
public final class CatalogTags {
  /** The tag that advertises catalog support. Its value is {@link CatalogFormat#VERSION}. */
  public static final String PROTOCOL = MemberNode.PROTOCOL_TAG;

  /** The tag that holds a member's Paceline release. Used only for display. */
  public static final String RELEASE = "pl_v";

  /**
   * The tag indicating that a member's services outlive its process. Peers do not open a crash
   * watch on such members.
   */
  public static final String AGENT = "pl_agent";

  /** The tag indicating that a member is restarting. Its value is the grace period in seconds. */
  public static final String RESTART = "pl_restart";

  private CatalogTags() {}
}
