package io.paceline.dns.mdns;

import io.paceline.dns.internal.Labels;
import io.paceline.validation.Arguments;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The services to publish on a link and the types to import from it. Immutable. */
public final class MdnsConfig {
  private static final Pattern LABEL =
      Pattern.compile("[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?");

  /** RFC 6335 section 5.1: the service's name has 1 to 15 letters, digits and hyphens. */
  private static final Pattern TYPE =
      Pattern.compile("_[a-z0-9]([a-z0-9-]{0,13}[a-z0-9])?\\._(tcp|udp)");

  private record Values(
      InetAddress address,
      List<InetAddress> otherLinks,
      Optional<String> hostName,
      List<String> publish,
      List<String> proxy,
      List<String> browse) {}

  private final Values values;

  private MdnsConfig(Values values) {
    this.values = values;
  }

  /**
   * A builder for the link of the interface with this address.
   *
   * @throws IllegalArgumentException for a wildcard or multicast address
   */
  public static Builder builder(InetAddress address) {
    return new Builder(requireUnicast(address));
  }

  private static InetAddress requireUnicast(InetAddress address) {
    Arguments.require(
        !address.isAnyLocalAddress() && !address.isMulticastAddress(),
        "mDNS address",
        address.getHostAddress(),
        "be one of this host's own");
    return address;
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder(address());
    builder.hostName = values.hostName();
    builder.publish = values.publish();
    builder.otherLinks = values.otherLinks();
    builder.proxy = values.proxy();
    builder.browse = values.browse();
    return builder;
  }

  /** The address that selects the interface. All addresses of that interface are announced. */
  public InetAddress address() {
    return values.address();
  }

  /** An address of each further interface to publish on. */
  public List<InetAddress> otherLinks() {
    return values.otherLinks();
  }

  /** The announced host name; empty if it is derived from the node's name. */
  public Optional<String> hostName() {
    return values.hostName();
  }

  /** The services whose instances on this node are published. */
  public List<String> publish() {
    return values.publish();
  }

  /** The services that are also published for nodes that are not on the link. */
  public List<String> proxy() {
    return values.proxy();
  }

  /** The service types that are imported into the catalog, in lower case. */
  public List<String> browse() {
    return values.browse();
  }

  /** The published and the proxied services. */
  List<String> services() {
    return Stream.concat(publish().stream(), proxy().stream()).distinct().toList();
  }

  /** The configured host name, or one derived from the node's name. */
  String hostNameFor(String node) {
    return hostName().orElseGet(() -> hostNameOf(node));
  }

  private static String hostNameOf(String node) {
    String legal = ("paceline-" + node).replaceAll("[^a-zA-Z0-9-]", "-");
    String cut = legal.substring(0, Math.min(Labels.BYTES_MAX, legal.length()));
    return cut.replaceAll("-+$", "");
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof MdnsConfig that && values.equals(that.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.toString().replaceFirst("Values", "MdnsConfig");
  }

  /** Setters throw {@link IllegalArgumentException} for an invalid value. Not thread-safe. */
  public static final class Builder {
    private final InetAddress address;
    private Optional<String> hostName = Optional.empty();
    private List<String> publish = List.of();
    private List<InetAddress> otherLinks = List.of();
    private List<String> proxy = List.of();
    private List<String> browse = List.of();

    private Builder(InetAddress address) {
      this.address = address;
    }

    /**
     * One DNS label, announced as {@code NAME.local}. It must differ from the name that another
     * responder on this host, such as Avahi, announces. Default: {@code paceline-NODE}.
     */
    public Builder hostName(String value) {
      Arguments.require(
          LABEL.matcher(value).matches(),
          "mDNS host name",
          value,
          "be 1 to 63 letters, digits and inner hyphens");
      hostName = Optional.of(value);
      return this;
    }

    /** The names of the services to publish. Default: none. */
    public Builder publish(List<String> value) {
      publish = List.copyOf(value);
      return this;
    }

    /**
     * The names of services to publish for this node and for every node whose address is outside
     * the link's subnets. Clients need a route to those instances. Default: none.
     */
    public Builder proxy(List<String> value) {
      proxy = List.copyOf(value);
      return this;
    }

    /**
     * An address of each further interface to publish on. Types are browsed on the first link only.
     * Default: none.
     */
    public Builder otherLinks(List<InetAddress> value) {
      otherLinks = value.stream().map(MdnsConfig::requireUnicast).toList();
      return this;
    }

    /** The service types to import, such as {@code _ipp._tcp}. Default: none. */
    public Builder browse(List<String> value) {
      List<String> types =
          value.stream().map(type -> type.toLowerCase(Locale.ROOT)).distinct().toList();
      for (String type : types) {
        Arguments.require(
            TYPE.matcher(type).matches(),
            "mDNS type",
            type,
            "look like _ipp._tcp (RFC 6763 section 7)");
      }
      browse = types;
      return this;
    }

    /** The immutable settings. */
    public MdnsConfig build() {
      return new MdnsConfig(new Values(address, otherLinks, hostName, publish, proxy, browse));
    }
  }
}
