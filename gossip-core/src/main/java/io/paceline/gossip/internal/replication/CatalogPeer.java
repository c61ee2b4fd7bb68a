package io.paceline.gossip.internal.replication;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.common.internal.validation.Names;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.swim.SwimMember;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The catalog's view of an alive or suspect member.
 *
 * @param name the member's name
 * @param address the member's address for packets and streams
 * @param node the member's node entry in the catalog
 * @param protocol the member's catalog protocol version, from the {@value CatalogTags#PROTOCOL}
 *     tag; 0 if the tag is missing, in which case no catalog messages are sent to the member
 * @param suspicion whether the member is suspect
 * @param crashedNanos when the member became suspect, if there is evidence of a crash; otherwise
 *     null
 * @param restarting whether the member has announced a restart
 */
public record CatalogPeer(
    String name,
    PeerAddress address,
    NodeEntry node,
    int protocol,
    SuspicionLevel suspicion,
    @Nullable Long crashedNanos,
    boolean restarting) {

  private static final Pattern PROTOCOL = Pattern.compile("[1-9][0-9]{0,3}");

  /** Creates a peer from a member and its decoded tags. */
  public static CatalogPeer of(SwimMember member, Map<String, String> tags) {
    boolean suspect = member.state() == SwimState.SUSPECT;
    return of(member, tags, suspect ? SuspicionLevel.SUSPECTED : SuspicionLevel.NONE);
  }

  /**
   * Creates a peer with the given suspicion level, for levels that cannot be derived from the
   * member's SWIM state.
   */
  public static CatalogPeer of(
      SwimMember member, Map<String, String> tags, SuspicionLevel suspicion) {
    Map<String, String> meta = new LinkedHashMap<>(tags);
    // A restart, even one that installs another release, must not change the catalog's answers.
    meta.remove(CatalogTags.RELEASE);
    boolean restarting = meta.remove(CatalogTags.RESTART) != null;
    NodeEntry node =
        NodeEntry.builder(member.name(), member.address().host(), datacenter(tags))
            .meta(meta)
            .crashed(member.crashed())
            .build();
    Long crashedNanos = member.crashed() ? member.stateSinceNanos() : null;
    return new CatalogPeer(
        member.name(), member.address(), node, protocol(tags), suspicion, crashedNanos, restarting);
  }

  private static int protocol(Map<String, String> tags) {
    String announced = tags.getOrDefault(CatalogTags.PROTOCOL, "");
    return PROTOCOL.matcher(announced).matches() ? Integer.parseInt(announced) : 0;
  }

  /**
   * Returns the datacenter named in a member's tags, or Consul's default datacenter if the tag is
   * missing or invalid.
   */
  static String datacenter(Map<String, String> tags) {
    String tag = tags.getOrDefault("dc", "");
    return Names.isValid(tag) ? tag : "dc1";
  }

  boolean isCapable() {
    return protocol > 0;
  }
}
