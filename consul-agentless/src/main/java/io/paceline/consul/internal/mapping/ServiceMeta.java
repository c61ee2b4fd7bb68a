package io.paceline.consul.internal.mapping;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.consul.internal.json.ServiceJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Uses Consul's service metadata to store the instance properties that Consul has no field for:
 * transport, zone, draining and warm-up. Default values are not written, so an instance that uses
 * none of them looks like any other Consul instance.
 *
 * <pre>
 * paceline-transport  udp
 * paceline-zone       eu-1a
 * paceline-draining   epoch milliseconds
 * paceline-warm-up    PT30S
 * paceline-started    epoch milliseconds, when the warm-up began
 * </pre>
 *
 * <p>A key with characters that Consul does not allow is escaped, so {@code management.port} is
 * stored as {@code paceline-key-management_2eport}.
 */
public final class ServiceMeta {
  private static final String PREFIX = "paceline-";
  public static final String TRANSPORT = PREFIX + "transport";
  private static final String ZONE = PREFIX + "zone";
  private static final String DRAINING = PREFIX + "draining";
  private static final String WARM_UP = PREFIX + "warm-up";
  private static final String STARTED = PREFIX + "started";
  private static final Set<String> PROPERTIES = Set.of(TRANSPORT, ZONE, DRAINING, WARM_UP, STARTED);

  private static final String ESCAPED = PREFIX + "key-";
  private static final Pattern KEY_CHARACTERS = Pattern.compile("[A-Za-z0-9_-]*");
  private static final Pattern TO_ESCAPE = Pattern.compile("[^A-Za-z0-9-]");
  private static final Pattern ESCAPES = Pattern.compile("(?:_[0-9a-f]{2})++");
  private static final HexFormat HEX = HexFormat.of().withPrefix("_");

  /** Consul's limits for service metadata. */
  private static final int MAX_PAIRS = 64;

  private static final int MAX_KEY_LENGTH = 128;
  private static final int MAX_VALUE = 512;

  private ServiceMeta() {}

  /**
   * Returns the metadata to register for an instance.
   *
   * @throws IllegalArgumentException if the metadata breaks Consul's rules
   */
  public static Map<String, String> write(ServiceInstance instance) {
    Map<String, String> meta = encode(instance);
    check(meta);
    return meta;
  }

  /** Like {@link #write}, but also for an instance that Consul would reject. */
  public static Map<String, String> encode(ServiceInstance instance) {
    Map<String, String> meta = new LinkedHashMap<>();
    instance.meta().forEach((key, value) -> meta.put(escape(key), value));
    if (instance.transport() != Transport.TCP) {
      meta.put(TRANSPORT, instance.transport().label());
    }
    instance.zone().ifPresent(zone -> meta.put(ZONE, zone));
    instance
        .drainingUntil()
        .ifPresent(end -> meta.put(DRAINING, Long.toString(end.toEpochMilli())));
    if (!instance.warmUp().isZero()) {
      meta.put(WARM_UP, instance.warmUp().toString());
    }
    instance.startedAt().ifPresent(start -> meta.put(STARTED, Long.toString(start.toEpochMilli())));
    return meta;
  }

  /**
   * Validates the metadata of a service or a node.
   *
   * @throws IllegalArgumentException if it breaks Consul's rules
   */
  public static void check(Map<String, String> meta) {
    if (meta.size() > MAX_PAIRS) {
      throw new IllegalArgumentException(
          "Consul allows at most " + MAX_PAIRS + " meta pairs, not " + meta.size());
    }
    meta.forEach(ServiceMeta::checkPair);
  }

  private static void checkPair(String key, String value) {
    if (key.isEmpty() || key.length() > MAX_KEY_LENGTH || !KEY_CHARACTERS.matcher(key).matches()) {
      throw new IllegalArgumentException(
          "Consul's meta keys must be 1 to 128 letters, digits, '-' and '_', not \"" + key + "\"");
    }
    if (key.startsWith("consul-")) {
      throw new IllegalArgumentException(
          "Consul reserves meta keys that begin with \"consul-\", such as \"" + key + "\"");
    }
    int bytes = value.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_VALUE) {
      throw new IllegalArgumentException(
          "the meta value of \"" + key + "\" has " + bytes + " bytes; Consul allows at most 512");
    }
  }

  /**
   * Converts a service from a server response, including the properties encoded in its metadata.
   * The node and checks are left unset.
   *
   * @throws IllegalArgumentException if the service is not a valid instance. The returned builder
   *     may also throw this exception
   */
  public static InstanceBuilder toInstance(ServiceJson service) {
    InstanceBuilder instance = service.toInstance();
    read(service.meta(), instance);
    return instance;
  }

  /** Decodes metadata produced by {@link #write}, ignoring invalid values. */
  static void read(Map<String, String> meta, InstanceBuilder into) {
    Map<String, String> plain = new LinkedHashMap<>();
    meta.forEach(
        (key, value) -> {
          if (!PROPERTIES.contains(key)) {
            plain.put(unescape(key), value);
          }
        });
    into.replacing().meta(plain);
    Optional.ofNullable(meta.get(ZONE)).ifPresent(into::zone);
    if ("udp".equals(meta.get(TRANSPORT))) {
      into.transport(Transport.UDP);
    }
    time(meta.get(DRAINING)).ifPresent(into::drainingUntil);
    time(meta.get(STARTED)).ifPresent(into::startedAt);
    duration(meta.get(WARM_UP)).ifPresent(into::warmUp);
  }

  /** Returns the key under which Consul stores the given one. */
  public static String escape(String key) {
    if (KEY_CHARACTERS.matcher(key).matches()) {
      return key;
    }
    return ESCAPED
        + TO_ESCAPE
            .matcher(key)
            .replaceAll(found -> HEX.formatHex(found.group().getBytes(StandardCharsets.UTF_8)));
  }

  /** Reverses {@link #escape}. A key that it cannot have produced is returned unchanged. */
  private static String unescape(String stored) {
    if (!stored.startsWith(ESCAPED)) {
      return stored;
    }
    String key =
        ESCAPES
            .matcher(stored.substring(ESCAPED.length()))
            .replaceAll(
                found ->
                    Matcher.quoteReplacement(
                        new String(HEX.parseHex(found.group()), StandardCharsets.UTF_8)));
    return escape(key).equals(stored) ? key : stored;
  }

  private static Optional<Instant> time(@Nullable String text) {
    return text != null && text.matches("[0-9]{1,18}")
        ? Optional.of(Long.valueOf(text)).filter(millis -> millis > 0).map(Instant::ofEpochMilli)
        : Optional.empty();
  }

  private static Optional<Duration> duration(@Nullable String text) {
    try {
      return Optional.ofNullable(text).map(Duration::parse).filter(d -> !d.isNegative());
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }
}
