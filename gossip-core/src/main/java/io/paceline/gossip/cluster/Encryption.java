package io.paceline.gossip.cluster;

/**
 * How strictly a member that has a key encrypts its gossip. To encrypt a running cluster, restart
 * all members with each value in turn. The values correspond to memberlist's {@code
 * GossipVerifyIncoming} and {@code GossipVerifyOutgoing}.
 */
public enum Encryption {
  /** The member accepts encrypted and unencrypted messages, and sends unencrypted ones. */
  ACCEPT,
  /** The member sends encrypted messages, and still accepts unencrypted ones. */
  SEND,
  /** The member sends and accepts only encrypted messages. */
  REQUIRE
}
