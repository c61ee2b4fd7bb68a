package io.paceline.consul;

import java.util.Map;

/** A member without a gossip node. */
record FakeMember(String name, Map<String, String> tags, ClusterMember.Status status)
    implements ClusterMember {}
