package io.paceline.gossip.node;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Settings that make a node a client in Consul's LAN pool. The Consul servers then list it as a
 * member, register it in their catalog under its name, and update its {@code serfHealth} check from
 * gossip. Services are not included: register them in Consul's catalog separately, on that node.
 *
 * <p>The servers read a member's tags. Two of Consul's tags can be overridden: {@code id}, the
 * node's UUID, and {@code build}, the version that {@code consul members} shows. The others are
 * fixed. A conflicting value is rejected here, because the servers would reject the member.
 *
 * @param datacenter the servers' datacenter; they reject members of any other
 */
public record ConsulLanPool(String datacenter) {
  /** The default port of Consul's LAN pool. */
  public static final int DEFAULT_PORT = 8301;

  /**
   * The tested Consul release. Servers copy it into the node's meta, and do not register a member
   * unless its build is a valid version.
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
    fixed.put("role", "node"); // "consul" would make it a server, and a voter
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
