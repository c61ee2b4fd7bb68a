package io.paceline.consul;

import java.util.Map;

/** A member without a gossip node. */
record FakeMember(String name, Map<String, String> tags, Cluster.Status status)
    implements Cluster.Member {}
