package io.paceline.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code paceline}. An unset string is empty. The names of the properties are
 * the API; this type is not.
 *
 * @param enabled whether to start a node
 * @param name node name, unique in the cluster; by default the application's name and a random
 *     number, or with a data directory the host's name and a number that is derived from its path
 * @param profile timing of failure detection and gossip; must match the cluster's
 * @param bind listen address, HOST[:PORT], UDP and TCP; port 0 selects a free port. By default all
 *     addresses with a key and 127.0.0.1 without one, at port 7946 or a free one if that is in use
 * @param advertise address that peers connect to, HOST[:PORT]; by default the bind address
 * @param seeds members to join through, written as for the agent's --join; by default
 *     127.0.0.1:7946 unless a bind address is set
 * @param tags member tags, at most 512 bytes
 * @param keys AES keys of 16, 24 or 32 bytes in Base64, the primary first
 * @param keyFile a file from "paceline keygen", instead of the keys
 * @param allowUnencrypted whether to allow unencrypted gossip on non-loopback addresses
 * @param label separates clusters that share a network
 * @param dataDirectory directory for state that survives a restart
 * @param zone the failure domain that the application runs in
 * @param leaveTimeout how long a stopping application waits for its leave broadcast
 * @param drainDelay how long the web server keeps taking requests after the other members have
 *     acknowledged the drain, for calls that are under way and for clients that poll
 * @param health how the application's health decides whether it is offered
 * @param registration how the application is registered
 * @param discovery which instances the discovery clients return
 * @param wan links to other datacenters
 */
@ConfigurationProperties("paceline")
record PacelineProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue("") String name,
    @DefaultValue("lan") Profile profile,
    @DefaultValue("") String bind,
    @DefaultValue("") String advertise,
    @DefaultValue List<String> seeds,
    @DefaultValue Map<String, String> tags,
    @DefaultValue List<String> keys,
    @DefaultValue("") String keyFile,
    @DefaultValue("false") boolean allowUnencrypted,
    @DefaultValue("") String label,
    @DefaultValue("") String dataDirectory,
    @DefaultValue("") String zone,
    @DefaultValue("5s") Duration leaveTimeout,
    @DefaultValue("500ms") Duration drainDelay,
    @DefaultValue Health health,
    @DefaultValue Registration registration,
    @DefaultValue Discovery discovery,
    @DefaultValue Wan wan) {

  /** The presets of {@link io.paceline.gossip.GossipConfig}. */
  enum Profile {
    /** One datacenter: Serf's and Consul's default. */
    LAN,
    /** Across datacenters. */
    WAN,
    /** One host. */
    LOCAL
  }

  /**
   * With Actuator, the application is not offered while its health is DOWN or OUT_OF_SERVICE.
   *
   * @param group the health group that decides; by default all indicators do
   * @param interval the time between checks, at least 100 ms
   */
  record Health(@DefaultValue("") String group, @DefaultValue("10s") Duration interval) {}

  /**
   * The application's registration. It takes place after the web server has started, unless {@code
   * spring.cloud.service-registry.auto-registration.enabled} is false.
   *
   * @param service service name; by default the application's
   * @param id unique among the node's instances; by default the service name
   * @param address IP address or host name; by default the node's
   * @param port by default the web server's
   * @param secure whether clients should use HTTPS
   * @param tags service tags
   * @param metadata service metadata
   * @param weight relative share of the traffic, 0 to 65535
   * @param warmUp time over which the weight ramps up after the start
   */
  record Registration(
      @DefaultValue("") String service,
      @DefaultValue("") String id,
      @DefaultValue("") String address,
      @DefaultValue("0") int port,
      @DefaultValue("false") boolean secure,
      @DefaultValue List<String> tags,
      @DefaultValue Map<String, String> metadata,
      @DefaultValue("1") int weight,
      @DefaultValue("0s") Duration warmUp) {}

  /**
   * Which instances the discovery clients return.
   *
   * @param onlyPassing whether to omit instances with a warning; critical ones are always omitted
   * @param preferZone whether to omit other zones while the local zone has enough healthy instances
   * @param order position among the discovery clients; the lowest comes first
   */
  record Discovery(
      @DefaultValue("false") boolean onlyPassing,
      @DefaultValue("false") boolean preferZone,
      @DefaultValue("0") int order) {}

  /**
   * Links to other datacenters. The local one is named by {@code paceline.tags.dc}. An application
   * with a join address, a bind address or a certificate can be elected as a gateway.
   *
   * @param unlink datacenters that this one refuses and forgets
   * @param exports services that other datacenters may import: NAME, PREFIX*, * or tag:TAG
   * @param imports services to import before their first lookup, or *
   * @param failover the only datacenters to fail over to, in order; by default as at the gateway,
   *     or all by round trip
   * @param staleTime how long the instances of an unreachable datacenter are kept; by default as at
   *     the gateway, or 15 minutes
   * @param join WAN ports of members of other datacenters, HOST[:PORT]
   * @param joinOnly whether to connect only to the join addresses
   * @param bind the WAN port, HOST[:PORT]; by default port 8302 of the gossip address
   * @param advertise address that other datacenters connect to, HOST[:PORT]
   * @param caFile CA of the gateways' certificates, PEM; required beyond loopback
   * @param certFile certificate of this member, PEM
   * @param keyFile key of that certificate, PEM
   * @param verifyNames whether certificates need the DNS name gateway.DATACENTER.paceline
   */
  record Wan(
      @DefaultValue List<String> unlink,
      @DefaultValue List<String> exports,
      @DefaultValue List<String> imports,
      @DefaultValue List<String> failover,
      @Nullable Duration staleTime,
      @DefaultValue List<String> join,
      @DefaultValue("false") boolean joinOnly,
      @DefaultValue("") String bind,
      @DefaultValue("") String advertise,
      @DefaultValue("") String caFile,
      @DefaultValue("") String certFile,
      @DefaultValue("") String keyFile,
      @DefaultValue("false") boolean verifyNames) {}
}
