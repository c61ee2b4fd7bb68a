package io.paceline.dns.mdns;

import java.util.List;

/**
 * The status of an {@link MdnsBridge}.
 *
 * @param hostName this host's name on the link; empty while there is no responder
 * @param published instance names on the link, after conflict resolution
 * @param refused ids of instances that cannot be published; the log has the reasons
 * @param imported ids of instances that this node has imported into the catalog
 * @param dropped instances that were not imported because there are too many
 * @param restarts how often the responder was restarted
 */
public record MdnsStatus(
    String hostName,
    List<String> published,
    List<String> refused,
    List<String> imported,
    long dropped,
    long restarts) {

  /** Before the first responder is up. */
  static final MdnsStatus NONE = new MdnsStatus("", List.of(), List.of(), List.of(), 0, 0);
}
