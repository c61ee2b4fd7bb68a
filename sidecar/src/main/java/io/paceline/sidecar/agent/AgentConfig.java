package io.paceline.sidecar.agent;

import io.paceline.consul.status.ClusterMember;
import io.paceline.dns.config.MdnsConfig;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.host.Cidr;
import io.paceline.gossip.node.GossipSecurity;
import io.paceline.gossip.wan.WanConfig;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration of an agent.
 *
 * @param node node name, unique in the cluster
 * @param bind gossip address; port 0 selects a free port, here and below
 * @param advertise address that peers connect to, if it differs
 * @param network the interface or CIDR block that one of these addresses was taken from, if any;
 *     the agent follows changes of the host's address there
 * @param join seeds, {@code HOST} or {@code HOST:PORT}
 * @param dns DNS server settings
 * @param http HTTP server settings
 * @param mdns what to publish and browse by multicast DNS; disabled if absent
 * @param dataDirectory directory for state that survives a restart
 * @param serviceDirectory directory of service definition files
 * @param security gossip keys, and whether encryption is enforced
 * @param allow addresses from which gossip and members are accepted; empty for all
 * @param cluster label that separates clusters on one network; empty for none
 * @param profile gossip timing
 * @param tags member tags; {@code dc} is set from the datacenter
 * @param datacenter one DNS label; also the name of Consul's datacenter
 * @param consulLan whether to join the LAN pool of that datacenter's Consul servers as a client
 * @param consul settings for Consul's servers, if the agent uses them
 * @param wan links to other datacenters
 */
public record AgentConfig(
    String node,
    InetSocketAddress bind,
    Optional<InetSocketAddress> advertise,
    Optional<String> network,
    List<String> join,
    DnsSettings dns,
    HttpSettings http,
    Optional<MdnsConfig> mdns,
    Optional<Path> dataDirectory,
    Optional<Path> serviceDirectory,
    GossipSecurity security,
    List<Cidr> allow,
    String cluster,
    Profile profile,
    Map<String, String> tags,
    String datacenter,
    boolean consulLan,
    Optional<ConsulSettings> consul,
    WanConfig wan) {
  /** Consul's default datacenter name. */
  public static final String DEFAULT_DATACENTER = "dc1";

  private static final int LABEL_MAX = 63;

  public AgentConfig {
    join = List.copyOf(join);
    allow = List.copyOf(allow);
    requireLabel(datacenter);
    Map<String, String> withDatacenter = new LinkedHashMap<>(tags);
    String tagged = withDatacenter.put("dc", datacenter);
    if (tagged != null && !tagged.equals(datacenter)) {
      throw new IllegalArgumentException(
          "tag dc=" + tagged + " contradicts the datacenter (" + datacenter + ")");
    }
    if (consul.map(ConsulSettings::register).orElse(false)) {
      withDatacenter.put(ClusterMember.ACCESS_TAG, datacenter);
    }
    tags = Collections.unmodifiableMap(withDatacenter);
  }

  private static void requireLabel(String datacenter) {
    boolean label =
        !datacenter.isEmpty()
            && datacenter.length() <= LABEL_MAX
            && datacenter.chars().allMatch(c -> c == '-' || c == '_' || isAlphanumeric(c));
    if (!label) {
      throw new IllegalArgumentException(
          "datacenter (\""
              + datacenter
              + "\") must be 1 to "
              + LABEL_MAX
              + " letters, digits, '-' or '_'");
    }
  }

  private static boolean isAlphanumeric(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  }

  /**
   * The configuration of the gossip node.
   *
   * @throws IllegalArgumentException naming the invalid value and the rule
   */
  GossipConfig gossip() {
    GossipConfig.Builder config =
        profile
            .config(node)
            .bind(bind)
            .seeds(join)
            .tags(tags)
            .keys(security.keys())
            .verifyIncoming(security.verifyIncoming())
            .verifyOutgoing(security.verifyOutgoing())
            .allowUnencrypted(security.allowUnencrypted())
            .allow(allow)
            .label(cluster)
            .wan(wan.toBuilder().externalSource(showsConsul() && wan.isCandidate()).build())
            .checkTargets(http.checkTargets()::admits);
    advertise.ifPresent(config::advertise);
    network.ifPresent(config::network);
    dataDirectory.ifPresent(config::dataDirectory);
    if (consulLan) {
      config.consulLanPool(datacenter);
    }
    return config.build();
  }

  /** Whether the agent's responses contain Consul's services. As a gateway it then exports them. */
  boolean showsConsul() {
    return consul.filter(side -> side.source() != ConsulSettings.AnswerSource.GOSSIP).isPresent();
  }
}
