package io.paceline.settings;

import io.paceline.consul.settings.ClientConfig;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.MdnsConfig;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.wan.config.WanConfig;
import java.util.Optional;

/**
 * The resolved configuration of a member's components.
 *
 * @param gossip absent if Consul or an agent is the only source
 * @param wan present if gossip is
 * @param anyPort whether gossip may take a free port if its own is in use
 * @param offline whether gossip falls back to loopback, because this host has no network
 * @param address the address of this process, if there is no gossip to choose it
 * @param agents present if the process is not a member, and uses agents instead
 */
public record MemberConfig(
    String name,
    String datacenter,
    Optional<GossipConfig> gossip,
    Optional<WanConfig> wan,
    boolean anyPort,
    boolean offline,
    Optional<String> address,
    Optional<DnsConfig> dns,
    Optional<MdnsConfig> mdns,
    Optional<AgentlessConfig> consul,
    Optional<ClientConfig> agents) {}
