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
 * @param gossip the gossip configuration; absent if Consul or an agent is the only source
 * @param wan the WAN configuration; present whenever gossip is configured
 * @param anyPort whether gossip may take a free port if its usual port is in use
 * @param offline whether gossip falls back to loopback, because this host has no network
 * @param address the address of this process, if gossip is not running and so cannot determine it
 * @param agents the client configuration for the agents; present if the process is not a member,
 *     and uses agents instead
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
