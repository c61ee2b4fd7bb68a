package io.paceline.gossip.replication;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.Suspicion;
import io.paceline.common.validation.Names;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.swim.SwimMember;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the catalog needs to know of a member that is alive or suspect.
 *
 * @param name the member's name
 * @param address where its packets and streams go
 * @param node how the catalog shows it
 * @param protocol its catalog protocol, from its tag {@value CatalogProtocol#TAG}; 0 if it does not
 *     have one, and then it is never sent anything
 * @param suspicion whether it is suspect
 * @param crashedNanos when it became suspect, if there is evidence of a crash; otherwise null
 */
public record CatalogPeer(
    String name,
    PeerAddress address,
    NodeEntry node,
    int protocol,
    Suspicion suspicion,
    @Nullable Long crashedNanos) {

  private static final Pattern PROTOCOL = Pattern.compile("[1-9][0-9]{0,3}");

  /** Creates a peer from a member and its decoded tags. */
  public static CatalogPeer of(SwimMember member, Map<String, String> tags) {
    boolean suspect = member.state() == SwimState.SUSPECT;
    return of(member, tags, suspect ? Suspicion.SUSPECTED : Suspicion.NONE);
  }

  /**
   * Creates a peer with an explicit degree of suspicion, which cannot be derived from the member's
   * state.
   */
  public static CatalogPeer of(SwimMember member, Map<String, String> tags, Suspicion suspicion) {
    NodeEntry node =
        NodeEntry.builder(member.name(), member.address().host(), datacenter(tags))
            .meta(tags)
            .crashed(member.crashed())
            .build();
    Long crashedNanos = member.crashed() ? member.stateSinceNanos() : null;
    return new CatalogPeer(
        member.name(), member.address(), node, protocol(tags), suspicion, crashedNanos);
  }

  private static int protocol(Map<String, String> tags) {
    String announced = tags.getOrDefault(CatalogProtocol.TAG, "");
    return PROTOCOL.matcher(announced).matches() ? Integer.parseInt(announced) : 0;
  }

  /** Returns the datacenter of a member with these tags; without a valid one, Consul's default. */
  public static String datacenter(Map<String, String> tags) {
    String tag = tags.getOrDefault("dc", "");
    return Names.isValid(tag) ? tag : "dc1";
  }

  boolean isCapable() {
    return protocol > 0;
  }
}
