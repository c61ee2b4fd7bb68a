package io.paceline.consul;

import io.paceline.consul.internal.cluster.ClusterMember;
import java.util.Map;

/** A member without a gossip node. */
public record FakeMember(String name, Map<String, String> tags, ClusterMember.Status status)
    implements ClusterMember {}
