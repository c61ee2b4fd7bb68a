package io.paceline.gossip.cluster;

/**
 * How strictly a member enforces gossip encryption when it has a key. To enable encryption on a
 * running cluster, restart all members once for each value, in order. The values correspond to
 * memberlist's {@code GossipVerifyIncoming} and {@code GossipVerifyOutgoing}.
 */
public enum Encryption {
  /** The member sends unencrypted messages and accepts both encrypted and unencrypted ones. */
  ACCEPT,
  /** The member sends encrypted messages but still accepts unencrypted ones. */
  SEND,
  /** The member sends and accepts only encrypted messages. */
  REQUIRE
}
