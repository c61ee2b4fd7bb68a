package io.paceline.dns;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.common.internal.validation.Names;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;

/** The services to publish and the service types to import over multicast DNS. Immutable. */
@AutoValue
public abstract class MdnsConfig {
  /**
   * Matches a service type. More lenient than RFC 6335 section 5.1, because real devices use longer
   * names and underscores.
   */
  private static final Pattern TYPE = Pattern.compile("_[a-z0-9][a-z0-9_-]{0,61}\\._(tcp|udp)");

  MdnsConfig() {}

  /** Returns a builder that neither publishes nor imports anything. */
  public static Builder builder() {
    return new AutoValue_MdnsConfig.Builder()
        .links(List.of())
        .publish(List.of())
        .browse(List.of())
        .txtKeys(List.of("*"));
  }

  /** Returns one address of each interface to publish on, or none for the default. */
  public abstract List<InetAddress> links();

  /** Returns the names and patterns of the services whose local instances are published. */
  public abstract List<String> publish();

  /** Returns the patterns of the metadata keys that TXT records include. */
  public abstract List<String> txtKeys();

  /** Returns the service types to import, in lowercase. */
  public abstract List<String> browse();

  private static void requireUnicast(InetAddress address) {
    Arguments.require(
        !address.isAnyLocalAddress() && !address.isMulticastAddress(),
        "mDNS address",
        DisplayText.of(address),
        "be one of this host's own addresses");
  }

  private static void requireService(String pattern) {
    Arguments.require(
        Names.requirePattern("mDNS service", pattern).matches("[A-Za-z0-9-]*\\*?"),
        "mDNS service",
        pattern,
        "be a service name of letters, digits and hyphens, such as web for the type _web._tcp");
  }

  private static void requireType(String type) {
    Arguments.require(
        TYPE.matcher(type).matches(),
        "mDNS type",
        type,
        "be _NAME._tcp or _NAME._udp, with 1 to 62 letters, digits, hyphens and underscores");
  }

  /**
   * A builder for {@link MdnsConfig}. A setter throws {@link IllegalArgumentException} for an
   * invalid value. Not thread-safe.
   */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * Sets one address of each network interface to publish on. All addresses of these interfaces
     * are announced, but only the first link is browsed. Default: the interface of the node's
     * advertised address.
     */
    public Builder links(List<InetAddress> addresses) {
      addresses.forEach(MdnsConfig::requireUnicast);
      return setLinks(List.copyOf(addresses));
    }

    /**
     * Sets the services to publish. Each is a name, a prefix such as {@code web*}, or {@code *} for
     * all services. A name consists of letters, digits and hyphens, and {@code web} is published as
     * {@code _web._tcp}. Only instances on this node are published. Default: none.
     */
    public Builder publish(List<String> services) {
      services.forEach(MdnsConfig::requireService);
      return setPublish(List.copyOf(services));
    }

    /**
     * Sets the metadata keys to publish, as {@link DnsConfig.Builder#txtKeys} does. Default: {@code
     * *}, or the DNS server's keys in {@code Paceline.builder()}.
     */
    public Builder txtKeys(List<String> patterns) {
      patterns.forEach(pattern -> Names.requirePattern("TXT key", pattern));
      return setTxtKeys(List.copyOf(patterns));
    }

    /** Sets the service types to import, such as {@code _ipp._tcp}. Default: none. */
    public Builder browse(List<String> types) {
      List<String> lowercase = types.stream().map(Names::lowerCase).distinct().toList();
      lowercase.forEach(MdnsConfig::requireType);
      return setBrowse(lowercase);
    }

    /** Builds the configuration. */
    public abstract MdnsConfig build();

    abstract Builder setLinks(List<InetAddress> value);

    abstract Builder setPublish(List<String> value);

    abstract Builder setTxtKeys(List<String> value);

    abstract Builder setBrowse(List<String> value);
  }
}
