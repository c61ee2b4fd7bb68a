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
 * <p>The text of each parameter becomes the configuration metadata, which IDEs show and from which
 * docs/reference/spring-properties.md is generated. So it is plain text in whole sentences.
 *
 * @param enabled Whether the application starts a Paceline node.
 * @param name Name of the node, unique in the cluster. By default, the application's name with a
 *     random suffix. With a data directory, the default is the host's name with a suffix that is
 *     derived from the directory's path.
 * @param profile Timing of gossip and failure detection: lan, wan or local. All members of a
 *     cluster must use the same profile.
 * @param bind Address for gossip over UDP and TCP, as HOST[:PORT]. Port 0 selects a free port. By
 *     default, the node listens on all addresses if it has a key, and otherwise on 127.0.0.1. The
 *     default port is 7946, or a free port if 7946 is in use.
 * @param advertise Gossip address that peers connect to, as HOST[:PORT]. By default, the address of
 *     paceline.bind, or this host's private address if the node listens on all addresses.
 * @param seeds Where to find other members, in the forms of the agent's option --join. By default,
 *     127.0.0.1:7946, unless paceline.bind is set.
 * @param tags Tags of this member, which all members can read. Together they may have 512 bytes.
 *     The tag "dc" names the datacenter.
 * @param keys Keys that encrypt gossip, as an alternative to paceline.key-file. Each is an AES key
 *     of 16, 24 or 32 bytes in Base64. The primary key comes first.
 * @param keyFile File with the key that encrypts gossip, from "paceline keygen".
 * @param allowUnencrypted Whether to allow gossip without a key on addresses other than loopback.
 * @param label Label that keeps clusters on one network apart. The node ignores members that have
 *     another label.
 * @param dataDirectory Directory for the state that survives a restart. By default, the node stores
 *     nothing.
 * @param zone Failure domain that the application runs in, such as an availability zone.
 * @param leaveTimeout How long a stopping application waits until it has told its peers that it
 *     leaves.
 * @param drainDelay How long the web server keeps accepting requests after the other members have
 *     acknowledged the drain. This covers calls that are already under way. Raise it for clients
 *     that poll.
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
   * @param group Actuator health group that decides whether clients get this instance. By default,
   *     all health indicators decide.
   * @param interval Time between two checks of the application's health. It must be at least 100
   *     ms.
   */
  record Health(@DefaultValue("") String group, @DefaultValue("10s") Duration interval) {}

  /**
   * The application's registration. It takes place after the web server has started, unless {@code
   * spring.cloud.service-registry.auto-registration.enabled} is false.
   *
   * @param service Name of the service. By default, the application's name.
   * @param id ID of the instance, unique among the node's instances. By default, the name of the
   *     service.
   * @param address IP address or host name that clients connect to. By default, the node's address.
   * @param port Port that clients connect to. 0 means the port of the web server. An application
   *     without a web server is registered only if this is set.
   * @param secure Whether clients should use HTTPS.
   * @param tags Tags of the instance, which clients can filter by.
   * @param metadata Metadata of the instance.
   * @param weight Share of the requests that this instance gets, relative to the other instances.
   *     It must be from 0 to 65535.
   * @param warmUp Time after the start during which the instance's share of the requests grows to
   *     its full weight.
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
   * @param onlyPassing Whether to omit instances that have a warning. Critical instances are always
   *     omitted.
   * @param preferZone Whether to omit the instances of other zones while the zone in paceline.zone
   *     has enough healthy instances.
   * @param order Position of Paceline among the application's discovery clients. The lowest comes
   *     first.
   */
  record Discovery(
      @DefaultValue("false") boolean onlyPassing,
      @DefaultValue("false") boolean preferZone,
      @DefaultValue("0") int order) {}

  /**
   * Links to other datacenters. The local one is named by {@code paceline.tags.dc}. An application
   * with a join address, a bind address or a certificate can be elected as a gateway.
   *
   * @param unlink Datacenters to unlink. This datacenter rejects their links and forgets their
   *     services.
   * @param exports Services that other datacenters may import. Each is a name such as "web", a
   *     prefix such as "web*", "*" for all, or "tag:public" for the instances with that tag.
   * @param imports Services to import at the start, before the application asks for them. "*" means
   *     all.
   * @param failover The only datacenters to fail over to, in this order. By default, the setting of
   *     the gateway, or else all datacenters, the nearest first.
   * @param staleTime How long the node keeps the instances of an unreachable datacenter. By
   *     default, the setting of the gateway, or else 15 minutes.
   * @param join WAN addresses of members in other datacenters, each as HOST[:PORT].
   * @param joinOnly Whether to connect only to the addresses of paceline.wan.join, and not to other
   *     gateways.
   * @param bind Address for links between datacenters, as HOST[:PORT]. By default, port 8302 of the
   *     gossip address.
   * @param advertise WAN address that other datacenters connect to, as HOST[:PORT]. Set it if the
   *     application is behind NAT.
   * @param caFile CA certificate of all gateways, in PEM format. It is required unless the WAN
   *     address is loopback.
   * @param certFile Certificate of this member as a gateway, in PEM format.
   * @param keyFile Private key of paceline.wan.cert-file, in PEM format.
   * @param verifyNames Whether to accept a gateway only if its certificate has the DNS name
   *     "gateway.DATACENTER.paceline".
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
