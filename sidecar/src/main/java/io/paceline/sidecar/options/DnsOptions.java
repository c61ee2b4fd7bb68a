package io.paceline.sidecar.options;

import static io.paceline.sidecar.options.OptionValues.ifGiven;
import static io.paceline.sidecar.options.OptionValues.localAddress;
import static io.paceline.sidecar.options.OptionValues.requireResolvable;
import static io.paceline.sidecar.options.OptionValues.toMap;

import io.paceline.AgentlessConfig;
import io.paceline.catalog.SelectionPolicy;
import io.paceline.catalog.SelectionPolicy.Locality;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.dns.config.ClientLimits;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.DnsTlsConfig;
import io.paceline.dns.config.RecursorConfig;
import io.paceline.dns.config.ResponseConfig;
import io.paceline.dns.config.TtlConfig;
import io.paceline.dns.config.UpdateConfig;
import io.paceline.sidecar.options.OptionValues.Limit;
import io.paceline.sidecar.options.OptionValues.NamedTime;
import io.paceline.sidecar.options.OptionValues.Time;
import io.paceline.sidecar.options.OptionValues.TrueOrFalse;
import io.paceline.sidecar.secrets.FollowedSecrets;
import io.paceline.sidecar.secrets.TlsFiles;
import io.paceline.sidecar.secrets.UpdateKeyFile;
import io.paceline.tls.PemTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The DNS server. An option that is absent leaves the library's default. */
public final class DnsOptions {
  private static final int PORT = 8600;

  @Option(
      names = "--dns",
      paramLabel = "ADDRESS[:PORT]",
      description = "address for DNS, over UDP and TCP (default: ${DEFAULT-VALUE})")
  private String bind = "127.0.0.1:" + PORT;

  @Option(
      names = "--dns-tls",
      paramLabel = "ADDRESS[:PORT]",
      description = {
        "address for DNS over TLS (default: off)",
        "The default port is 853. It requires --dns-tls-cert-file and --dns-tls-key-file."
      })
  private @Nullable String tlsBind;

  @Option(
      names = "--dns-tls-cert-file",
      paramLabel = "FILE",
      description = {
        "certificate chain for DNS over TLS, in PEM format",
        "The agent reloads the file when it changes."
      })
  private @Nullable Path certificateFile;

  @Option(
      names = "--dns-tls-key-file",
      paramLabel = "FILE",
      description = {
        "private key of --dns-tls-cert-file, in PEM format",
        "The file must have mode 0600."
      })
  private @Nullable Path keyFile;

  @Option(
      names = "--dns-domain",
      paramLabel = "NAME",
      split = ",",
      description = "domains that the agent answers for (default: consul)")
  private List<String> domains = List.of("consul");

  @Option(
      names = "--dns-only-passing",
      description = {
        "omit instances that have a warning from DNS responses",
        "Critical instances are always omitted."
      })
  private boolean onlyPassing;

  @Option(
      names = "--dns-node-ttl",
      paramLabel = "TIME",
      converter = Time.class,
      description = "how long clients may cache the records of a node (default: 0s)")
  private @Nullable Duration nodeTtl;

  @Option(
      names = "--dns-service-ttl",
      paramLabel = "NAME=TIME",
      split = ",",
      converter = NamedTime.class,
      description = {
        "how long clients may cache the records of a service (default: 0s)",
        "NAME is a service, a prefix such as 'web*', or '*' for all services."
      })
  private List<Map.Entry<String, Duration>> serviceTtls = List.of();

  @Option(
      names = "--dns-negative-ttl",
      paramLabel = "TIME",
      converter = Time.class,
      description = "how long clients may cache NXDOMAIN and empty responses (default: 0s)")
  private @Nullable Duration negativeTtl;

  @Option(
      names = "--dns-allow-stale",
      paramLabel = "true|false",
      arity = "1",
      converter = TrueOrFalse.class,
      description = {
        "whether DNS answers from a stale catalog (default: true)",
        "A catalog is stale while the agent is cut off from its peers, from Consul or"
            + " from a linked datacenter. With 'false', the response is then SERVFAIL. The"
            + " default is 'false' if --catalog-source is 'consul' and --consul-consistency is not"
            + " 'stale'."
      })
  private @Nullable Boolean allowStale;

  @Option(
      names = "--dns-max-stale",
      paramLabel = "TIME",
      converter = Time.class,
      description = "how long DNS answers from a stale catalog (default: 10 years)")
  private @Nullable Duration maxStale;

  @Option(
      names = "--dns-recursor",
      paramLabel = "HOST[:PORT]",
      split = ",",
      description = {
        "DNS servers that get the queries for other domains (default: none)",
        "Without this option, the agent refuses such queries."
      })
  private List<String> recursors = List.of();

  @Option(
      names = "--dns-update-key-file",
      paramLabel = "FILE",
      split = ",",
      description = {
        "file of TSIG keys whose holders may register services by DNS UPDATE",
        "'tsig-keygen' writes such a file. It must have mode 0600."
      })
  private List<Path> updateKeyFiles = List.of();

  @Option(
      names = "--dns-update-lease",
      paramLabel = "TIME",
      converter = Time.class,
      description = {
        "how long a registration by DNS UPDATE lasts if it requests no lease (default: 2h)",
        "With '0', it does not expire."
      })
  private @Nullable Duration updateLease;

  @Option(
      names = "--dns-record-limit",
      paramLabel = "COUNT",
      converter = Limit.class,
      description = {
        "maximum number of records of one type in a response (default: 100)",
        "'0' means no limit. The default is the largest number that BIND accepts."
      })
  private @Nullable Integer recordLimit;

  @Option(
      names = "--dns-txt-tags-and-meta",
      description = {
        "add the tags and metadata of a service to its TXT records",
        "Every DNS client can then read them, without a token."
      })
  private boolean txtTagsAndMeta;

  @Option(
      names = "--dns-near",
      description = {
        "answer with the instances that are nearest to the client",
        "These are the instances whose round-trip time is within 5 ms of the shortest."
            + " The others are added while less than 70 percent of the near instances' weight is"
            + " healthy. The agent recognizes a member by the source address or the client"
            + " subnet (ECS) of its query. Other clients get all instances."
      })
  private boolean near;

  @Option(
      names = "--dns-rate-limit",
      paramLabel = "COUNT",
      converter = Limit.class,
      description = {
        "maximum number of UDP responses per second to one public network (default: 1000)",
        "The agent truncates further responses, so that real clients retry over TCP. '0'"
            + " means no limit."
      })
  private @Nullable Integer rateLimit;

  @Mixin final MdnsOptions mdns = new MdnsOptions();

  private final FollowedSecrets secrets;
  private final Consumer<PemTls> onTlsFiles;

  DnsOptions(FollowedSecrets secrets, Consumer<PemTls> onTlsFiles) {
    this.onTlsFiles = onTlsFiles;
    this.secrets = secrets;
  }

  public String domain() {
    return domains.get(0);
  }

  /** The address as it was given; it may name an interface or a block. */
  public String bindText() {
    return bind;
  }

  /** The same for DNS over TLS. */
  public Optional<String> tlsBindText() {
    return Optional.ofNullable(tlsBind);
  }

  DnsConfig config(Optional<AgentlessConfig> consul) throws IOException {
    ClientLimits.Builder clientLimits = ClientLimits.builder();
    ifGiven(rateLimit, clientLimits::responsesPerSecond);
    DnsConfig.Builder config =
        DnsConfig.builder()
            .bind(localAddress("--dns", bind, PORT))
            .eventLoops(1)
            .domain(domain())
            .alternativeDomains(domains.subList(1, domains.size()))
            .ttls(ttls())
            .responses(responses())
            .selection(selection())
            .allowStale(
                allowStale != null ? allowStale : consul.map(DnsOptions::servesStale).orElse(true))
            .recursors(recursors())
            .updates(updates())
            .clientLimits(clientLimits.build());
    ifGiven(maxStale, config::maxStale);
    tls().ifPresent(config::tls);
    return config.build();
  }

  /**
   * Without stale reads, Consul's data is served only while it is fresh (Consul: {@code allow_stale
   * = false}). If it is merged with gossip, which is always fresh, it is still served.
   */
  private static boolean servesStale(AgentlessConfig consul) {
    return consul.source() != AgentlessConfig.Source.CONSUL
        || consul.reads().consistency() == ReadConsistency.STALE;
  }

  private Optional<DnsTlsConfig> tls() throws IOException {
    if (tlsBind == null && certificateFile == null && keyFile == null) {
      return Optional.empty();
    }
    if (tlsBind == null || certificateFile == null || keyFile == null) {
      throw new IllegalArgumentException(
          "--dns-tls, --dns-tls-cert-file and --dns-tls-key-file must be given together");
    }
    InetSocketAddress address = localAddress("--dns-tls", tlsBind, DnsTlsConfig.DEFAULT_PORT);
    onTlsFiles.accept(new TlsFiles(certificateFile, keyFile).read()); // before any port is bound
    return Optional.of(DnsTlsConfig.builder(certificateFile, keyFile).bind(address).build());
  }

  private TtlConfig ttls() {
    TtlConfig.Builder ttls = TtlConfig.builder().services(toMap("--dns-service-ttl", serviceTtls));
    ifGiven(nodeTtl, ttls::node);
    ifGiven(negativeTtl, ttls::negative);
    return ttls.build();
  }

  private ResponseConfig responses() {
    ResponseConfig.Builder responses =
        ResponseConfig.builder().onlyPassing(onlyPassing).txtTagsAndMeta(txtTagsAndMeta);
    ifGiven(recordLimit, responses::recordLimit);
    return responses.build();
  }

  /** A client that is not a member has no coordinate, so all instances count as near. */
  private SelectionPolicy selection() {
    Locality locality = near ? Locality.SHORTEST_ROUND_TRIP : Locality.ANYWHERE;
    return SelectionPolicy.builder().locality(locality).build();
  }

  private RecursorConfig recursors() throws IOException {
    for (String recursor : recursors) {
      requireResolvable("--dns-recursor", recursor, RecursorConfig.DEFAULT_PORT);
    }
    return RecursorConfig.builder().servers(recursors).build();
  }

  private UpdateConfig updates() throws IOException {
    UpdateConfig.Builder updates = UpdateConfig.builder();
    if (!updateKeyFiles.isEmpty()) {
      updates.keySource(
          secrets.follow(
              "the DNS update keys",
              () -> UpdateKeyFile.read(updateKeyFiles),
              keys -> UpdateConfig.builder().keys(keys).build().keys()));
    }
    if (updateLease == null) {
      return updates.build();
    }
    if (updateKeyFiles.isEmpty()) {
      throw new IllegalArgumentException("--dns-update-lease needs --dns-update-key-file");
    }
    return (updateLease.isZero() ? updates.noDefaultLease() : updates.defaultLease(updateLease))
        .build();
  }
}
