package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.DisplayText;
import io.paceline.common.validation.Names;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The services to publish on a link and the types to import from it. Immutable. */
@AutoValue
public abstract class MdnsConfig {

  /**
   * The syntax of a service type. It is more lenient than RFC 6335 section 5.1, because devices use
   * longer names and underscores.
   */
  private static final Pattern TYPE = Pattern.compile("_[a-z0-9][a-z0-9_-]{0,61}\\._(tcp|udp)");

  MdnsConfig() {}

  /**
   * Returns a builder for the link of the interface that has the given address. The address must
   * not be a wildcard or a multicast address.
   */
  public static Builder builder(InetAddress address) {
    return new AutoValue_MdnsConfig.Builder()
        .address(address)
        .otherLinks(List.of())
        .publish(List.of())
        .browse(List.of());
  }

  /** Returns a builder with these settings. */
  public abstract Builder toBuilder();

  /**
   * Returns the address that selects the interface. All addresses of that interface are announced.
   */
  public abstract InetAddress address();

  /** Returns one address of each additional interface to publish on. */
  public abstract List<InetAddress> otherLinks();

  /** Returns the services whose instances on this node are published. */
  public abstract List<String> publish();

  /** Returns the service types that are imported into the catalog, in lower case. */
  public abstract List<String> browse();

  /**
   * Returns the names that the browsed types have in the catalog: {@code ipp} for {@code
   * _ipp._tcp}.
   */
  public Set<String> browsedServices() {
    return browse().stream()
        .map(type -> type.substring(1, type.indexOf('.')))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static void requireUnicast(InetAddress address) {
    Arguments.require(
        !address.isAnyLocalAddress() && !address.isMulticastAddress(),
        "mDNS address",
        DisplayText.of(address),
        "be one of this host's own addresses");
  }

  private static void requireType(String type) {
    Arguments.require(
        TYPE.matcher(type).matches(),
        "mDNS type",
        type,
        "be _NAME._tcp or _NAME._udp, with 1 to 62 letters, digits, hyphens and underscores");
  }

  /** A builder for {@link MdnsConfig}. Values are validated by {@link #build}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** Sets the names of the services to publish. Default: none. */
    public abstract Builder publish(List<String> value);

    /**
     * Sets one address of each additional interface to publish on. Types are browsed on the first
     * link only. Default: none.
     */
    public abstract Builder otherLinks(List<InetAddress> value);

    /** Sets the service types to import, such as {@code _ipp._tcp}. Default: none. */
    public abstract Builder browse(List<String> value);

    /**
     * Builds the settings.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    public MdnsConfig build() {
      otherLinks(List.copyOf(otherLinks()));
      publish(List.copyOf(publish()));
      browse(browse().stream().map(Names::lowerCase).distinct().toList());

      MdnsConfig config = autoBuild();
      requireUnicast(config.address());
      config.otherLinks().forEach(MdnsConfig::requireUnicast);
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
