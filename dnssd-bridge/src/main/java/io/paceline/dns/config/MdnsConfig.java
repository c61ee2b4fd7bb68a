package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.validation.Arguments;
import io.paceline.validation.Names;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The services to publish on a link and the types to import from it. Immutable. */
@AutoValue
public abstract class MdnsConfig {
  private static final Pattern LABEL =
      Pattern.compile("[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?");

  /** Wider than RFC 6335 section 5.1: devices use longer names, and underscores. */
  private static final Pattern TYPE = Pattern.compile("_[a-z0-9][a-z0-9_-]{0,61}\\._(tcp|udp)");

  MdnsConfig() {}

  /**
   * A builder for the link of the interface with this address: no wildcard or multicast address.
   */
  public static Builder builder(InetAddress address) {
    return new AutoValue_MdnsConfig.Builder()
        .address(address)
        .otherLinks(List.of())
        .publish(List.of())
        .browse(List.of());
  }

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /** The address that selects the interface. All addresses of that interface are announced. */
  public abstract InetAddress address();

  /** An address of each further interface to publish on. */
  public abstract List<InetAddress> otherLinks();

  /** The announced host name; empty if it is derived from the node's name. */
  public abstract Optional<String> hostName();

  /** The services whose instances on this node are published. */
  public abstract List<String> publish();

  /** The service types that are imported into the catalog, in lower case. */
  public abstract List<String> browse();

  /** The names that the browsed types have in the catalog: {@code ipp} for {@code _ipp._tcp}. */
  public Set<String> browsedServices() {
    return browse().stream()
        .map(type -> type.substring(1, type.indexOf('.')))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static void requireUnicast(InetAddress address) {
    Arguments.require(
        !address.isAnyLocalAddress() && !address.isMulticastAddress(),
        "mDNS address",
        address.getHostAddress(),
        "be one of this host's own");
  }

  private static void requireLabel(String hostName) {
    Arguments.require(
        LABEL.matcher(hostName).matches(),
        "mDNS host name",
        hostName,
        "be 1 to 63 letters, digits and inner hyphens");
  }

  private static void requireType(String type) {
    Arguments.require(
        TYPE.matcher(type).matches(),
        "mDNS type",
        type,
        "be _NAME._tcp or _NAME._udp, with 1 to 62 letters, digits, hyphens and underscores");
  }

  /** {@link #build} checks the values. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * One DNS label, announced as {@code NAME.local}. It must differ from the name that another
     * responder on this host, such as Avahi, announces. Default: {@code paceline-NODE}.
     */
    public abstract Builder hostName(String value);

    /** The names of the services to publish. Default: none. */
    public abstract Builder publish(List<String> value);

    /**
     * An address of each further interface to publish on. Types are browsed on the first link only.
     * Default: none.
     */
    public abstract Builder otherLinks(List<InetAddress> value);

    /** The service types to import, such as {@code _ipp._tcp}. Default: none. */
    public abstract Builder browse(List<String> value);

    /**
     * The immutable settings.
     *
     * @throws IllegalArgumentException naming the invalid setting and its rule
     */
    public MdnsConfig build() {
      otherLinks(List.copyOf(otherLinks()));
      publish(List.copyOf(publish()));
      browse(browse().stream().map(Names::lowerCase).distinct().toList());

      MdnsConfig config = autoBuild();
      requireUnicast(config.address());
      config.otherLinks().forEach(MdnsConfig::requireUnicast);
      config.hostName().ifPresent(MdnsConfig::requireLabel);
      config.browse().forEach(MdnsConfig::requireType);
      return config;
    }

    abstract MdnsConfig autoBuild();

    abstract Builder address(InetAddress value);

    abstract List<InetAddress> otherLinks();

    abstract List<String> publish();

    abstract List<String> browse();
  }
}
