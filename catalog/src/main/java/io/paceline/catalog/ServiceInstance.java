package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One running copy of a service, as its owner describes it. Only the name and the port are
 * required:
 * <!-- JavadocSnippets#instance -->
 *
 * <pre>{@code
 * ServiceInstance orders =
 *     ServiceInstance.builder("orders").port(8080).tags("v2").meta("path", "/api").build();
 * HealthCheck check = HealthCheck.http("http://127.0.0.1:8080/healthz").build();
 * paceline.register(orders, check);
 * }</pre>
 *
 * <p>A lookup returns each instance in a {@link ServiceEntry}, which adds its node and the address
 * to connect to. An instance's identity in a cluster is {@code (node, id)}. Immutable.
 */
@AutoValue
public abstract class ServiceInstance {

  ServiceInstance() {}

  /**
   * Returns a builder for an instance of this service; see {@link Builder#service} for valid names.
   */
  public static Builder builder(String service) {
    return new AutoValue_ServiceInstance.Builder().withDefaults(service);
  }

  /** Returns a builder initialized from this instance. */
  public Builder toBuilder() {
    return copy();
  }

  abstract GeneratedBuilder copy();

  /** Returns the service's name, which need not be a DNS label. */
  public abstract String service();

  /** Returns the ID, which is unique among the owner's instances. */
  public abstract String id();

  /** Returns the name of the instance's node. It is always present after registration. */
  public abstract Optional<String> node();

  /** Returns the instance's node if it is external to the cluster, as with a managed database. */
  public abstract Optional<NodeEntry> externalNode();

  /**
   * Returns the IP address or host name that was registered, or empty if the instance uses its
   * node's address. To connect, use {@link ServiceEntry#address} and {@link ServiceEntry#port}.
   */
  public abstract Optional<String> address();

  /** Returns the port, or 0 for a service without one. */
  public abstract int port();

  /** Returns additional addresses, keyed by a tag such as {@code wan}. */
  public abstract Map<String, HostAndPort> taggedAddresses();

  /** Returns whether the service uses TCP or UDP. */
  public abstract Transport transport();

  /** Returns free-form labels, in the order given. */
  public abstract List<String> tags();

  /**
   * Returns Consul's {@code EnableTagOverride}, which lets other programs change the tags in
   * Consul's catalog. It has no effect on gossip.
   */
  public abstract boolean enableTagOverride();

  /**
   * Returns the key-value metadata (service meta in Consul), in the order given. DNS publishes it
   * in the instance's TXT record, except for keys that suggest a secret, such as {@code password}.
   */
  public abstract Map<String, String> meta();

  /** Returns the instance's share of the traffic. */
  public abstract Weights weights();

  /**
   * Returns the instance's failure domain, which lets callers prefer instances in their own zone.
   */
  public abstract Optional<String> zone();

  /**
   * Returns when a draining instance is expected to have stopped, or empty if it is not draining.
   * The time does not affect which instances take traffic.
   */
  public abstract Optional<Instant> drainingUntil();

  /** Returns the time over which the instance's weight ramps up. */
  public abstract Duration warmUp();

  /**
   * Returns the warm-up start time. If the instance has a warm-up period, this defaults to the
   * registration time.
   */
  public abstract Optional<Instant> startedAt();

  /** Returns the last results of the instance's health checks. */
  public abstract List<CheckReport> checks();

  /** Returns the worst status of the instance's checks, or passing if it has none. */
  public HealthStatus health() {
    HealthStatus worst = HealthStatus.PASSING;
    // Use an indexed loop to avoid allocating an iterator during lookups.
    for (int i = 0; i < checks().size(); i++) {
      worst = worst.worse(checks().get(i).status());
    }
    return worst;
  }

  /** Returns the last result of the check with this id. */
  public Optional<CheckReport> check(String checkId) {
    return checks().stream().filter(check -> check.id().equals(checkId)).findFirst();
  }

  /** Returns a one-line summary for logs, such as {@code web/web-1 at 10.0.0.1:80 (passing)}. */
  @Override
  public final String toString() {
    return describe(
        address().map(host -> "at " + HostAndPort.of(host, port())).orElse("at port " + port()),
        "");
  }

  /**
   * Describes the instance. Metadata and checks are omitted, because they can be long and may hold
   * secrets.
   */
  final String describe(String location, String flags) {
    return "%s %s%s (%s%s%s)"
        .formatted(
            id().equals(service()) ? id() : service() + "/" + id(),
            location,
            node().map(name -> " on " + name).orElse(""),
            health().text(),
            drainingUntil().isPresent() ? ", draining" : "",
            flags);
  }

  /**
   * A builder for {@link ServiceInstance}. A setter throws {@link IllegalArgumentException} for an
   * invalid value. Not thread-safe. Only Paceline implements this interface.
   *
   * <p>Repeated calls that give tags, metadata or tagged addresses add up. Together they replace
   * those of the instance that was {@linkplain #toBuilder copied} or last built, except that {@link
   * #meta(String, String)} changes only its own key.
   */
  public interface Builder {
    /**
     * Sets the service name, which must be 1 to 255 bytes long and contain no control characters.
     * Does not change the ID.
     */
    Builder service(String value);

    /**
     * Sets the ID, which must be 1 to 255 bytes long and contain no control characters. Default:
     * the service name.
     */
    Builder id(String value);

    /**
     * Places the instance on a node that is not a cluster member. The node is also added to the
     * catalog, and must have an address.
     */
    Builder externalNode(NodeEntry value);

    /**
     * Sets the IP address or host name, without a scheme, port or path. An empty string restores
     * the default, which is the node's address.
     */
    Builder address(String value);

    /** Sets the port, from 0 to 65535. It is required, so use 0 for a service without a port. */
    Builder port(int value);

    /**
     * Sets additional addresses, keyed by tag. Each host must be an IP address or a host name.
     * Default: none.
     */
    Builder taggedAddresses(Map<String, HostAndPort> value);

    /** Sets the transport protocol. Default: TCP. */
    Builder transport(Transport value);

    /** Sets the tags that clients can use to filter instances. Default: none. */
    Builder tags(List<String> value);

    /** Sets the tags that clients can use to filter instances. Default: none. */
    Builder tags(String... value);

    /** Sets {@link ServiceInstance#enableTagOverride()}. Default: false. */
    Builder enableTagOverride(boolean value);

    /**
     * Sets the key-value metadata, which any DNS client can read; see {@link
     * ServiceInstance#meta()}. Default: none.
     */
    Builder meta(Map<String, String> value);

    /** Adds or replaces one entry of the metadata, which any DNS client can read. */
    Builder meta(String key, String value);

    /** Sets the instance's share of the traffic. Default: {@link Weights#DEFAULT}. */
    Builder weights(Weights value);

    /** Sets the failure domain. An empty string restores the default, which is an unknown zone. */
    Builder zone(String value);

    /** Sets the time over which the weight ramps up. It must not be negative. Default: zero. */
    Builder warmUp(Duration value);

    /**
     * Builds the instance.
     *
     * @throws IllegalArgumentException if the port was not set
     */
    ServiceInstance build();
  }

  @AutoValue.Builder
  abstract static class GeneratedBuilder extends InstanceBuilder {}
}
