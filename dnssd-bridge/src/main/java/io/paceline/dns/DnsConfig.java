package io.paceline.dns;

import io.paceline.validation.Arguments;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * The configuration of a {@link DnsServer}. Zone names have at most 128 bytes, and are returned
 * with a trailing dot. Immutable.
 */
public final class DnsConfig {
  private static final int EVENT_LOOPS_MAX = 256;

  private record Values(
      InetSocketAddress bind,
      Optional<DnsTlsConfig> tls,
      int eventLoops,
      Name domain,
      Optional<Name> alternativeDomain,
      Optional<List<Name>> browsingDomains,
      List<Name> reverseZones,
      String datacenter,
      Optional<String> node,
      boolean allowStale,
      Duration maxStale,
      TtlConfig ttls,
      ResponseConfig responses,
      SelectionConfig selection,
      RecursorConfig recursors,
      UpdateConfig updates,
      ClientLimits clientLimits) {}

  private final Values values;
  private final ZoneOrigins origins;

  private DnsConfig(Values values) {
    this.values = values;
    List<Name> browsing =
        values
            .browsingDomains()
            .orElseGet(() -> List.of(ZoneOrigins.parse("dnssd." + values.domain())));
    this.origins =
        new ZoneOrigins(
            values.domain(), values.alternativeDomain(), browsing, values.reverseZones());
  }

  /** A builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.bind = values.bind();
    builder.tls = values.tls();
    builder.eventLoops = values.eventLoops();
    builder.domain = values.domain();
    builder.alternativeDomain = values.alternativeDomain();
    builder.browsingDomains = values.browsingDomains();
    builder.reverseZones = values.reverseZones();
    builder.datacenter = values.datacenter();
    builder.node = values.node();
    builder.allowStale = values.allowStale();
    builder.maxStale = values.maxStale();
    builder.ttls = values.ttls();
    builder.responses = values.responses();
    builder.selection = values.selection();
    builder.recursors = values.recursors();
    builder.updates = values.updates();
    builder.clientLimits = values.clientLimits();
    return builder;
  }

  /** The listen address, for UDP and TCP. */
  public InetSocketAddress bind() {
    return values.bind();
  }

  /** The settings of DNS over TLS, if it is served. */
  public Optional<DnsTlsConfig> tls() {
    return values.tls();
  }

  /** The number of threads that handle queries. TLS has as many of its own. */
  public int eventLoops() {
    return values.eventLoops();
  }

  /** The zone with Consul's names. */
  public String domain() {
    return origins.domain().toString();
  }

  /** A second name of the {@link #domain}. */
  public Optional<String> alternativeDomain() {
    return origins.alternativeDomain().map(Name::toString);
  }

  /** The zones for DNS service discovery (RFC 6763). */
  public List<String> browsingDomains() {
    return origins.browsingDomains().stream().map(Name::toString).toList();
  }

  /** The reverse zones that this server owns, such as {@code 10.in-addr.arpa.} */
  public List<String> reverseZones() {
    return origins.reverseZones().stream().map(Name::toString).toList();
  }

  /** The local datacenter, the default for names without one. */
  public String datacenter() {
    return values.datacenter();
  }

  /** The local node, whose address is published for the name server. */
  public Optional<String> node() {
    return values.node();
  }

  /** Whether stale data is served while the catalog's source is unreachable. */
  public boolean allowStale() {
    return values.allowStale();
  }

  /** How long stale data is served; after that, queries get SERVFAIL. */
  public Duration maxStale() {
    return values.maxStale();
  }

  /** How long responses may be cached. */
  public TtlConfig ttls() {
    return values.ttls();
  }

  /** The contents of responses. */
  public ResponseConfig responses() {
    return values.responses();
  }

  /** Which instances are returned, and how often each comes first. */
  public SelectionConfig selection() {
    return values.selection();
  }

  /** The upstream resolvers for names outside the zones. */
  public RecursorConfig recursors() {
    return values.recursors();
  }

  /** Registration by DNS UPDATE. */
  public UpdateConfig updates() {
    return values.updates();
  }

  /** The limits on TCP connections and on the rate of UDP responses. */
  public ClientLimits clientLimits() {
    return values.clientLimits();
  }

  ZoneOrigins origins() {
    return origins;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DnsConfig that && values.equals(that.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.toString().replaceFirst("Values", "DnsConfig");
  }

  /** Setters throw {@link IllegalArgumentException} for an invalid value. Not thread-safe. */
  public static final class Builder {
    private InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 8600);
    private Optional<DnsTlsConfig> tls = Optional.empty();
    private int eventLoops = Math.min(4, Runtime.getRuntime().availableProcessors());
    private Name domain = Name.fromConstantString("consul.");
    private Optional<Name> alternativeDomain = Optional.empty();
    private Optional<List<Name>> browsingDomains = Optional.empty();
    private List<Name> reverseZones = List.of();
    private String datacenter = "dc1";
    private Optional<String> node = Optional.empty();
    private boolean allowStale = true;
    private Duration maxStale = Duration.ofDays(3_650);
    private TtlConfig ttls = TtlConfig.builder().build();
    private ResponseConfig responses = ResponseConfig.builder().build();
    private SelectionConfig selection = SelectionConfig.builder().build();
    private RecursorConfig recursors = RecursorConfig.builder().build();
    private UpdateConfig updates = UpdateConfig.builder().build();
    private ClientLimits clientLimits = ClientLimits.builder().build();

    private Builder() {}

    /** Port 0 selects a free port, the same for UDP and TCP. Default: loopback, port 8600. */
    public Builder bind(InetSocketAddress value) {
      Arguments.require(!value.isUnresolved(), "bind address", value, "be resolved");
      bind = value;
      return this;
    }

    /** Also serves DNS over TLS. Default: off. */
    public Builder tls(DnsTlsConfig value) {
      tls = Optional.of(value);
      return this;
    }

    /** 1 to 256. Default: one per core, at most 4. */
    public Builder eventLoops(int value) {
      Arguments.require(
          value >= 1 && value <= EVENT_LOOPS_MAX,
          "event loops",
          value,
          "be 1 to " + EVENT_LOOPS_MAX);
      eventLoops = value;
      return this;
    }

    /** Default: {@code consul.} */
    public Builder domain(String value) {
      domain = ZoneOrigins.parse(value);
      return this;
    }

    /** Consul's {@code alt_domain}. Default: none. */
    public Builder alternativeDomain(String value) {
      alternativeDomain = Optional.of(ZoneOrigins.parse(value));
      return this;
    }

    /** Default: {@code dnssd} below the domain, so that one forwarding rule covers both. */
    public Builder browsingDomains(List<String> value) {
      browsingDomains = Optional.of(value.stream().map(ZoneOrigins::parse).toList());
      return this;
    }

    /** Default: none. Reverse queries for addresses in the catalog are still answered. */
    public Builder reverseZones(List<String> value) {
      reverseZones = value.stream().map(ZoneOrigins::parse).toList();
      return this;
    }

    /** One DNS label. Default: {@code dc1}. */
    public Builder datacenter(String value) {
      Arguments.require(
          value.matches("[^.]{1,63}"), "datacenter", "\"" + value + "\"", "be one DNS label");
      datacenter = value;
      return this;
    }

    /** Not empty. Default: none; the name server's address is then the bound address. */
    public Builder node(String value) {
      Arguments.require(!value.isEmpty(), "node name", "\"" + value + "\"", "not be empty");
      node = Optional.of(value);
      return this;
    }

    /**
     * Consul's {@code allow_stale}. Stale responses have the extended error "Stale Answer" (RFC
     * 8914). If false, queries get SERVFAIL with "No Reachable Authority" instead. Default: true.
     */
    public Builder allowStale(boolean value) {
      allowStale = value;
      return this;
    }

    /**
     * Consul's {@code max_stale}, not negative. A longer outage of the catalog's source becomes an
     * outage for all clients. Default: ten years, as in Consul.
     */
    public Builder maxStale(Duration value) {
      Arguments.require(!value.isNegative(), "maximum staleness", value, "not be negative");
      maxStale = value;
      return this;
    }

    /** Default: 0 for all records, as in Consul. */
    public Builder ttls(TtlConfig value) {
      ttls = Objects.requireNonNull(value, "ttls");
      return this;
    }

    /** Default: see {@link ResponseConfig.Builder}. */
    public Builder responses(ResponseConfig value) {
      responses = Objects.requireNonNull(value, "responses");
      return this;
    }

    /** Default: no locality preference. */
    public Builder selection(SelectionConfig value) {
      selection = Objects.requireNonNull(value, "selection");
      return this;
    }

    /** Default: none; queries for names outside the zones are refused. */
    public Builder recursors(RecursorConfig value) {
      recursors = Objects.requireNonNull(value, "recursors");
      return this;
    }

    /** Default: no keys; updates are refused. */
    public Builder updates(UpdateConfig value) {
      updates = Objects.requireNonNull(value, "updates");
      return this;
    }

    /** Default: see {@link ClientLimits.Builder}. */
    public Builder clientLimits(ClientLimits value) {
      clientLimits = Objects.requireNonNull(value, "clientLimits");
      return this;
    }

    /**
     * The immutable settings.
     *
     * @throws IllegalArgumentException if a zone is configured twice, or the default browsing
     *     domain is too long
     */
    public DnsConfig build() {
      return new DnsConfig(
          new Values(
              bind,
              tls,
              eventLoops,
              domain,
              alternativeDomain,
              browsingDomains,
              reverseZones,
              datacenter,
              node,
              allowStale,
              maxStale,
              ttls,
              responses,
              selection,
              recursors,
              updates,
              clientLimits));
    }
  }
}
