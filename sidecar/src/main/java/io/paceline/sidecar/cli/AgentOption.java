package io.paceline.sidecar.cli;

/** The options of {@code paceline agent}: the one list that parsing and help are made from. */
enum AgentOption {
  NODE(Section.CLUSTER, "--node NAME", "unique name (default: the host name)"),
  BIND(
      Section.CLUSTER,
      "--bind ADDRESS[:PORT]",
      "gossip address, UDP and TCP (default: 127.0.0.1:7946)"),
  ADVERTISE(
      Section.CLUSTER,
      "--advertise ADDRESS[:PORT]",
      "address that peers connect to (default: that of --bind)"),
  JOIN(
      Section.CLUSTER,
      "--join HOST[:PORT][,...]",
      "members to join through; retried until one responds"),
  CLUSTER(Section.CLUSTER, "--cluster NAME", "label that separates clusters on one network"),
  PROFILE(
      Section.CLUSTER,
      "--profile lan|wan|local",
      "gossip timing; the same on all members (default: lan)"),
  TAG(Section.CLUSTER, "--tag KEY=VALUE", "tag of this member; at most 512 bytes in total"),
  DC(Section.CLUSTER, "--dc NAME", "datacenter (default: dc1)"),
  SKIP_LEAVE(
      Section.CLUSTER,
      "--skip-leave-on-interrupt true|false",
      "do not leave the cluster on SIGINT or SIGTERM (default: false)"),
  LEAVE_ON_TERMINATE(
      Section.CLUSTER,
      "--leave-on-terminate true|false",
      "whether SIGTERM leaves the cluster (default: the same as SIGINT)"),

  DNS(Section.DNS, "--dns ADDRESS[:PORT]", "DNS address, UDP and TCP (default: 127.0.0.1:8600)"),
  DNS_TLS(
      Section.DNS, "--dns-tls ADDRESS[:PORT]", "address of DNS over TLS (default: none; port 853)"),
  DNS_TLS_CERT(
      Section.DNS, "--dns-tls-cert FILE", "its certificate chain, PEM; reloaded when it changes"),
  DNS_TLS_KEY(Section.DNS, "--dns-tls-key FILE", "its private key, PEM, mode 0600"),
  DNS_DOMAIN(Section.DNS, "--dns-domain NAME", "zone to serve (default: consul)"),
  DNS_ALT_DOMAIN(Section.DNS, "--dns-alt-domain NAME", "alternative name of the zone"),
  DNS_ONLY_PASSING(Section.DNS, "--dns-only-passing", "omit instances with a warning"),
  DNS_NODE_TTL(Section.DNS, "--dns-node-ttl TIME", "TTL of node records (default: 0s)"),
  DNS_SERVICE_TTL(
      Section.DNS,
      "--dns-service-ttl NAME=TIME[,...]",
      "TTL of a service, of those with a prefix (web*), or of all (*) (default: 0s)"),
  DNS_NEGATIVE_TTL(
      Section.DNS, "--dns-negative-ttl TIME", "TTL of NXDOMAIN and empty responses (default: 0s)"),
  DNS_ALLOW_STALE(
      Section.DNS,
      "--dns-allow-stale true|false",
      "respond while Consul is unreachable (default: true, unless reads are consistent)"),
  DNS_MAX_STALE(
      Section.DNS,
      "--dns-max-stale TIME",
      "how long to respond while Consul is unreachable (default: 10 years)"),
  DNS_RECURSOR(
      Section.DNS,
      "--dns-recursor HOST[:PORT][,...]",
      "resolvers for other names (default: refuse them)"),
  DNS_UPDATE_KEY(
      Section.DNS,
      "--dns-update-key FILE[,...]",
      "keys from tsig-keygen that may register services by DNS UPDATE, mode 0600"),
  DNS_UPDATE_LEASE(
      Section.DNS,
      "--dns-update-lease TIME",
      "lease of an update that requests none (default: 2h; 0: no expiry)"),
  DNS_UDP_ANSWER_LIMIT(
      Section.DNS,
      "--dns-udp-answer-limit COUNT",
      "records in a UDP response without EDNS (default: 0, as many as fit)"),
  DNS_A_RECORD_LIMIT(
      Section.DNS,
      "--dns-a-record-limit COUNT",
      "A or AAAA records in a response, 0 for all (default: 100, as many as BIND accepts)"),
  DNS_SRV_RECORD_LIMIT(
      Section.DNS,
      "--dns-srv-record-limit COUNT",
      "SRV records in a response, and TXT records of a service (default: 100)"),
  DNS_PTR_RECORD_LIMIT(
      Section.DNS, "--dns-ptr-record-limit COUNT", "PTR records in a response (default: 100)"),
  DNS_TXT_RECORD_LIMIT(
      Section.DNS,
      "--dns-txt-record-limit COUNT",
      "TXT records of a node in a response (default: 100)"),
  DNS_TXT_TAGS_AND_META(
      Section.DNS,
      "--dns-txt-tags-and-meta",
      "add tags and meta to a service's TXT records, which need no token"),
  DNS_NEAR(Section.DNS, "--dns-near", "prefer instances with a short round trip to the client"),
  DNS_RATE_LIMIT(
      Section.DNS,
      "--dns-rate-limit COUNT",
      "UDP responses per second to a public network; more are truncated (default:"
          + " 1000; 0: no limit)"),
  MDNS(
      Section.DNS,
      "--mdns ADDRESS[,...]",
      "address of each link for multicast DNS (default: none)"),
  MDNS_PUBLISH(
      Section.DNS, "--mdns-publish SERVICE[,...]", "local services to publish by multicast DNS"),
  MDNS_PROXY(
      Section.DNS,
      "--mdns-proxy SERVICE[,...]",
      "services to publish also for members on other links"),
  MDNS_BROWSE(
      Section.DNS, "--mdns-browse _TYPE._tcp[,...]", "service types to import from multicast DNS"),

  HTTP(
      Section.HTTP,
      "--http ADDRESS[:PORT]",
      "address of the API and the page (default: 127.0.0.1:8500)"),
  HTTP_CERT(Section.HTTP, "--http-cert FILE", "certificate chain for HTTPS, PEM"),
  HTTP_KEY(Section.HTTP, "--http-key FILE", "private key for HTTPS, PEM, mode 0600"),
  DIAGNOSTICS(
      Section.HTTP,
      "--diagnostics",
      "serve thread dumps, heap histograms and flight recordings at /debug/"),

  CONSUL(Section.CONSUL, "--consul HOST[:PORT][,...]", "Consul's servers; https:// for TLS"),
  CONSUL_TOKEN_FILE(
      Section.CONSUL,
      "--consul-token-file FILE",
      "ACL token (default: $CONSUL_HTTP_TOKEN_FILE or $CONSUL_HTTP_TOKEN)"),
  CONSUL_DEFAULT_TOKEN_FILE(
      Section.CONSUL,
      "--consul-default-token-file FILE",
      "ACL token for forwarded requests without one (default: anonymous)"),
  CONSUL_CA_FILE(Section.CONSUL, "--consul-ca-file FILE", "CA of the servers, PEM"),
  CONSUL_CERT_FILE(Section.CONSUL, "--consul-cert-file FILE", "client certificate, PEM"),
  CONSUL_KEY_FILE(Section.CONSUL, "--consul-key-file FILE", "key of that certificate, PEM"),
  CONSUL_TLS_SERVER_NAME(
      Section.CONSUL,
      "--consul-tls-server-name NAME",
      "name in the servers' certificates, such as server.dc1.consul (default: their address)"),
  CONSUL_DNS(
      Section.CONSUL,
      "--consul-dns gossip|consul|both",
      "catalog that DNS and HTTP read (default: both)"),
  CONSUL_MERGE(
      Section.CONSUL,
      "--consul-merge SERVICE[,...]",
      "services with instances in both catalogs, web* for a prefix, * for all; others that Consul"
          + " knows are answered from Consul alone (default: none)"),
  CONSUL_CONSISTENCY(
      Section.CONSUL,
      "--consul-consistency stale|default|consistent",
      "consistency mode of reads (default: stale)"),
  CONSUL_MAX_STALE(
      Section.CONSUL,
      "--consul-max-stale TIME",
      "use another server if one lags by more than this (default: 30s)"),
  CONSUL_REGISTER(
      Section.CONSUL,
      "--consul-register true|false",
      "register local services in Consul (default: true)"),
  CONSUL_MIRROR(
      Section.CONSUL,
      "--consul-mirror",
      "sync the services of --consul-merge between gossip and Consul, both ways"),
  CONSUL_LAN(Section.CONSUL, "--consul-lan", "join the LAN gossip pool of Consul's servers"),

  JOIN_WAN(
      Section.WAN,
      "--join-wan HOST[:PORT][,...]",
      "WAN ports of members of other datacenters (default port: 8302)"),
  EXPORT(
      Section.WAN,
      "--export SERVICE[,...]",
      "services that this datacenter shares: web, web*, * or tag:public"),
  IMPORT(
      Section.WAN,
      "--import SERVICE[,...]",
      "services to import before their first query, * for all"),
  WAN_BIND(
      Section.WAN,
      "--wan-bind ADDRESS[:PORT]",
      "WAN address, TCP (default: that of --bind, port 8302)"),
  WAN_ADVERTISE(
      Section.WAN,
      "--wan-advertise HOST[:PORT]",
      "address that other datacenters connect to (default: that of --wan-bind)"),
  WAN_CA_FILE(
      Section.WAN, "--wan-ca-file FILE", "CA of all gateways, PEM; required beyond loopback"),
  WAN_CERT_FILE(Section.WAN, "--wan-cert-file FILE", "certificate of this member, PEM"),
  WAN_KEY_FILE(Section.WAN, "--wan-key-file FILE", "key of that certificate, PEM, mode 0600"),
  WAN_VERIFY_NAMES(
      Section.WAN,
      "--wan-verify-names",
      "require the name gateway.DATACENTER.paceline in certificates"),
  WAN_JOIN_ONLY(Section.WAN, "--wan-join-only", "connect only to the addresses of --join-wan"),
  WAN_STALE_TIME(
      Section.WAN,
      "--wan-stale-time TIME",
      "how long an unreachable datacenter's instances are kept (default: the gateway's, 15m)"),
  WAN_FAILOVER(
      Section.WAN,
      "--wan-failover DATACENTER[,...]",
      "failover order (default: the gateway's, by round trip)"),

  KEY_FILE(
      Section.SECURITY,
      "--key-file FILE",
      "gossip keyring from 'paceline keygen'; required beyond loopback"),
  HTTP_TOKEN_FILE(
      Section.SECURITY,
      "--http-token-file FILE",
      "token that HTTP clients must send, mode 0600; required beyond loopback"),
  VERIFY_INCOMING(
      Section.SECURITY,
      "--verify-incoming true|false",
      "with a key: reject unencrypted gossip (default: true)"),
  VERIFY_OUTGOING(
      Section.SECURITY,
      "--verify-outgoing true|false",
      "with a key: encrypt outgoing gossip (default: true)"),
  ALLOW(
      Section.SECURITY,
      "--allow CIDR[,...]",
      "accept gossip and members only from these addresses (default: all)"),
  CHECK_ALLOW(
      Section.SECURITY,
      "--check-allow CIDR[,...]",
      "addresses that health checks may connect to (default: this host only)"),
  ALLOW_UNENCRYPTED(
      Section.SECURITY,
      "--allow-unencrypted",
      "allow unencrypted gossip on non-loopback addresses"),

  CONFIG(Section.FILES, "--config FILE", "YAML file with these options"),
  DATA_DIR(Section.FILES, "--data-dir DIR", "keeps registrations and known peers across restarts"),
  SERVICE_DIR(Section.FILES, "--service-dir DIR", "service definitions; reloaded when they change"),
  LOG_LEVEL(
      Section.FILES, "--log-level LEVEL", "trace, debug, info, warn or error (default: info)"),
  LOG_FORMAT(Section.FILES, "--log-format text|json", "format of log lines (default: text)");

  /** A heading in the help. */
  enum Section {
    CLUSTER("Cluster"),
    DNS("DNS"),
    HTTP("HTTP"),
    CONSUL("Consul"),
    WAN("Other datacenters"),
    SECURITY("Security"),
    FILES("Files and logging");

    private final String title;

    Section(String title) {
      this.title = title;
    }

    String title() {
      return title;
    }
  }

  private final Section section;
  private final String flag;
  private final String parameter;
  private final String description;

  AgentOption(Section section, String usage, String description) {
    String[] words = usage.split(" ", 2);
    this.section = section;
    this.flag = words[0];
    this.parameter = words.length > 1 ? words[1] : "";
    this.description = description;
  }

  Section section() {
    return section;
  }

  /** Whether {@code --help} lists it; {@code --help-all} lists every option. */
  boolean isCommon() {
    return switch (this) {
      case NODE, BIND, JOIN, DNS, HTTP, CONSUL -> true;
      case KEY_FILE, HTTP_TOKEN_FILE, CONFIG, DATA_DIR, SERVICE_DIR, LOG_LEVEL -> true;
      default -> false;
    };
  }

  String flag() {
    return flag;
  }

  /** Its name in a file: the flag without dashes. */
  String key() {
    return flag.substring(2);
  }

  /** What the value looks like; empty for an option without one. */
  String parameter() {
    return parameter;
  }

  boolean takesValue() {
    return !parameter.isEmpty();
  }

  /** Whether a file may give it as a mapping. */
  boolean takesPairs() {
    return parameter.contains("=");
  }

  /** Lists and pairs may be given more than once. */
  boolean isRepeatable() {
    return parameter.endsWith("[,...]") || takesPairs();
  }

  String description() {
    return description;
  }
}
