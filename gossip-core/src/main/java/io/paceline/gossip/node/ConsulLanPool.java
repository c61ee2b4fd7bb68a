package io.paceline.gossip.node;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Settings for joining Consul's LAN pool as a client. The Consul servers then list the node as a
 * member, register it in their catalog under its name, and update its {@code serfHealth} check from
 * gossip. Its services must be registered in the Consul catalog separately, under the same node.
 *
 * <p>The servers expect certain tags on each member. Two of these can be overridden: {@code id}
 * (the node's UUID) and {@code build} (the version shown by {@code consul members}). The rest are
 * fixed, and this class rejects conflicting values because the servers would refuse the member.
 *
 * @param datacenter the servers' datacenter; they reject members from other datacenters
 */
public record ConsulLanPool(String datacenter) {
  /** The default port of Consul's LAN pool. */
  public static final int DEFAULT_PORT = 8301;

  /**
   * The default {@code build} tag, set to the Consul release that Paceline is tested against. The
   * servers copy the tag into the node metadata and register the member only if it is a valid
   * version.
   */
  private static final String BUILD = "1.14.11:paceline";

  private static final String ID = "id";
  private static final String UUID_FORM =
      "[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}";

  /**
   * The tags for features that exist only in Consul Enterprise, such as partitions and FIPS builds.
   */
  private static final List<String> FOREIGN = List.of("ap", "fips");

  public ConsulLanPool {
    if (!datacenter.matches("[a-z0-9_-]{1,63}")) {
      throw new IllegalArgumentException(
          "Consul datacenter (\""
              + datacenter
              + "\") must be 1 to 63 lower-case letters, digits, '-' or '_'");
    }
  }

  /**
   * Returns the node's own tags plus those that Consul requires.
   *
   * @throws IllegalArgumentException if Consul would reject a tag; the message names it
   */
  public Map<String, String> announced(String name, Map<String, String> own) {
    Map<String, String> all = new LinkedHashMap<>(fixed());
    all.put(ID, nodeId(name));
    all.put("build", BUILD);
    for (Map.Entry<String, String> tag : own.entrySet()) {
      requireAccepted(tag.getKey(), tag.getValue());
      all.put(tag.getKey(), tag.getValue());
    }
    return all;
  }

  private Map<String, String> fixed() {
    Map<String, String> fixed = new LinkedHashMap<>();
    // The "consul" role would make this node a voting server.
    fixed.put("role", "node");
    fixed.put("dc", datacenter);
    fixed.put("segment", "");
    fixed.put("vsn", "2");
    fixed.put("vsn_min", "2");
    fixed.put("vsn_max", "3");
    return fixed;
  }

  private void requireAccepted(String tag, String value) {
    String wanted = fixed().getOrDefault(tag, FOREIGN.contains(tag) ? "" : value);
    if (!value.equals(wanted)) {
      throw new IllegalArgumentException(
          "tag "
              + tag
              + "="
              + value
              + ": in this Consul LAN pool it must be "
              + (wanted.isEmpty() ? "empty" : wanted));
    }
    if (tag.equals(ID) && !value.matches(UUID_FORM)) {
      throw new IllegalArgumentException("tag id=" + value + ": Consul requires a lower-case UUID");
    }
    if (tag.equals("build") && !value.matches("\\d+\\.\\d+\\.\\d+.*")) {
      throw new IllegalArgumentException(
          "tag build=" + value + ": Consul requires a version such as 1.14.11");
    }
  }

  /**
   * Returns the node's ID. It is derived from the name, so it is unique and stable across restarts
   * without being stored.
   */
  private String nodeId(String name) {
    String named = "paceline/consul-lan/" + datacenter + "/" + name;
    return UUID.nameUUIDFromBytes(named.getBytes(StandardCharsets.UTF_8)).toString();
  }
}
