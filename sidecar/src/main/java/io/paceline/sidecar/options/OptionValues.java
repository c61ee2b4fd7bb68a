package io.paceline.sidecar.options;

import io.paceline.catalog.HostAndPort;
import io.paceline.consul.json.GoDuration;
import io.paceline.gossip.host.Cidr;
import io.paceline.gossip.host.LocalAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;

/**
 * Reads the values of options. A converter's message continues the name of the option, which the
 * command puts before it.
 */
public final class OptionValues {
  private OptionValues() {}

  /** Exactly {@code true} or {@code false}. */
  static final class TrueOrFalse implements ITypeConverter<Boolean> {
    @Override
    public Boolean convert(String text) {
      if (!text.equals("true") && !text.equals("false")) {
        throw mustBe("true or false", text);
      }
      return text.equals("true");
    }
  }

  /** A duration as Go writes it: {@code 500ms}, {@code 30s}, {@code 1h30m}. */
  static final class Time implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      if (text.startsWith("-")) {
        throw new IllegalArgumentException("(" + text + ") must be >= 0s");
      }
      return GoDuration.parse(text).orElseThrow(() -> mustBe("a time like 30s or 5m", text));
    }
  }

  /** A count; 0 means no limit, as in Consul. */
  static final class Limit implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      if (!text.matches("\\d{1,6}")) {
        throw mustBe("a number from 0 to 999999", text);
      }
      int count = Integer.parseInt(text);
      return count == 0 ? Integer.MAX_VALUE : count;
    }
  }

  /** A block of addresses. */
  static final class Block implements ITypeConverter<Cidr> {
    @Override
    public Cidr convert(String text) {
      return Cidr.parse(text);
    }
  }

  /** {@code KEY=VALUE}. The value may contain {@code =}. */
  public static final class Pair implements ITypeConverter<Map.Entry<String, String>> {
    @Override
    public Map.Entry<String, String> convert(String text) {
      int equals = text.indexOf('=');
      if (equals < 1) {
        throw mustBe("KEY=VALUE", text);
      }
      return Map.entry(text.substring(0, equals), text.substring(equals + 1));
    }
  }

  /** {@code NAME=TIME}. */
  static final class NamedTime implements ITypeConverter<Map.Entry<String, Duration>> {
    @Override
    public Map.Entry<String, Duration> convert(String text) {
      Map.Entry<String, String> pair = new Pair().convert(text);
      return Map.entry(pair.getKey(), new Time().convert(pair.getValue()));
    }
  }

  private static IllegalArgumentException mustBe(String form, String text) {
    return new IllegalArgumentException("must be " + form + ", not \"" + text + "\"");
  }

  /** The pairs in their order. Rejects a repeated key. */
  static <V> Map<String, V> toMap(String flag, List<Map.Entry<String, V>> pairs) {
    Map<String, V> map = new LinkedHashMap<>();
    for (Map.Entry<String, V> pair : pairs) {
      if (map.put(pair.getKey(), pair.getValue()) != null) {
        throw new IllegalArgumentException(flag + " " + pair.getKey() + " is given twice");
      }
    }
    return map;
  }

  /** Leaves a library's default as it is if the option is absent. */
  static <T> void ifGiven(@Nullable T value, Consumer<T> setter) {
    if (value != null) {
      setter.accept(value);
    }
  }

  /** Calls a library, and puts the name of the option before its error. */
  static <T> T naming(String flag, Supplier<T> call) {
    try {
      return call.get();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(flag + ": " + e.getMessage(), e);
    }
  }

  /** An address of this host, in any form of {@link LocalAddress#parse}. */
  static InetSocketAddress localAddress(String flag, String text, int defaultPort)
      throws IOException {
    try {
      return LocalAddress.parse(text, defaultPort);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(flag + ": " + e.getMessage(), e);
    } catch (BindException e) {
      throw unavailable(flag + ": " + e.getMessage(), e);
    }
  }

  /** Finds a mistyped name of a server at the start. */
  static void requireResolvable(String flag, String text, int defaultPort) throws BindException {
    try {
      InetAddress unused = InetAddress.getByName(HostAndPort.parse(text, defaultPort).host());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(flag + ": " + e.getMessage(), e);
    } catch (UnknownHostException e) {
      throw unavailable(flag + ": \"" + text + "\" cannot be resolved", e);
    }
  }

  private static BindException unavailable(String message, IOException cause) {
    BindException failure = new BindException(message);
    failure.initCause(cause);
    return failure;
  }
}
