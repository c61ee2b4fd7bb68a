package io.paceline.gossip.internal.transport;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.gossip.cluster.Member;
import java.util.List;
import java.util.Set;

/**
 * An immutable snapshot of an engine's state.
 *
 * @param members all members in any status, ordered by name
 * @param localMember the local member
 * @param catalog the visible services
 * @param membersWithCoordinate the members whose network coordinate is known
 * @param seemsIsolated whether no peer has answered the latest probe
 */
public record EngineSnapshot(
    List<Member> members,
    Member localMember,
    CatalogSnapshot catalog,
    Set<String> membersWithCoordinate,
    boolean seemsIsolated) {}
