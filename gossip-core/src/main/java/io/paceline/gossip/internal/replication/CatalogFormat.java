package io.paceline.gossip.internal.replication;

/** The two bytes with which every catalog message starts. */
public final class CatalogFormat {
  /** The protocol version, which is sent in the tag and in every message. */
  public static final int VERSION = 1;

  /** The first byte of every catalog message. No Serf message starts with it. */
  public static final int FIRST_BYTE = 0xC0;

  private CatalogFormat() {}
}
