package io.paceline.common.internal.validation;

import static java.util.Objects.requireNonNullElse;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks at startup that a component's dependencies are on the class path. The JVM loads classes
 * lazily, so a missing class might otherwise surface hours later, on a thread that can only log the
 * error (decision 19). Not thread-safe.
 *
 * <p>Classes are referenced by name, because this module does not depend on the libraries.
 * Relocation tools such as Maven's shade plugin also rewrite these string constants.
 */
public final class RequiredLibraries {
  private static final Pattern MINOR_VERSION = Pattern.compile("\\d+\\.\\d+");

  private record Found(String artifact, String version, String minorVersion) {}

  private final String user;
  private final Map<String, Found> firstByGroup = new HashMap<>();

  private RequiredLibraries(String user) {
    this.user = user;
  }

  /** Starts a dependency check for a component, such as {@code "the DNS server"}. */
  public static RequiredLibraries of(String user) {
    return new RequiredLibraries(user);
  }

  /** Returns whether a class and its supertypes can be loaded. */
  public static boolean isPresent(Supplier<Class<?>> type) {
    try {
      var _ = type.get();
      return true;
    } catch (NoClassDefFoundError _) {
      return false;
    }
  }

  /** Checks for the Netty artifacts that every networked component needs. */
  public RequiredLibraries requireNetty() {
    return require("io.netty", "netty-common", "io.netty.util.NetUtil")
        .require("io.netty", "netty-buffer", "io.netty.buffer.ByteBuf")
        .require("io.netty", "netty-transport", "io.netty.channel.Channel")
        .require("io.netty", "netty-codec", "io.netty.handler.codec.DecoderException")
        .require("io.netty", "netty-handler", "io.netty.handler.ssl.SslHandler");
  }

  /** Checks for Netty's epoll transport classes. The native library is optional. */
  public RequiredLibraries requireEpoll() {
    return require(
            "io.netty", "netty-transport-native-unix-common", "io.netty.channel.unix.UnixChannel")
        .require("io.netty", "netty-transport-classes-epoll", "io.netty.channel.epoll.Epoll");
  }

  /**
   * Checks for dnsjava 3.4.0 or newer. Hadoop before 3.4 brings dnsjava 2, which has the same main
   * classes, so a server would start and then fail on every query.
   */
  public RequiredLibraries requireDnsjava() {
    require("dnsjava", "dnsjava", "org.xbill.DNS.Name");
    try {
      var _ = load("org.xbill.DNS.ExtendedErrorCodeOption"); // added in 3.4.0
      return this;
    } catch (ClassNotFoundException _) {
      throw tooOld("dnsjava:dnsjava 3.4.0");
    }
  }

  /** Checks for a Gson that reads records and limits nesting. Ecwid's client brings 2.8.2. */
  public RequiredLibraries requireGson() {
    require("com.google.code.gson", "gson", "com.google.gson.JsonElement");
    try {
      var _ = load("com.google.gson.stream.JsonReader").getMethod("getNestingLimit");
      return this;
    } catch (ReflectiveOperationException _) {
      throw tooOld("com.google.code.gson:gson 2.13.1");
    }
  }

  /** The exception has no cause, which Spring would report as a missing dependency. */
  private IllegalStateException tooOld(String oldestSupported) {
    return new IllegalStateException(
        "%s needs %s or newer, but the class path has an older version; declare a newer one in the application's build"
            .formatted(user, oldestSupported));
  }

  static Class<?> load(String className) throws ClassNotFoundException {
    return Class.forName(className, false, RequiredLibraries.class.getClassLoader());
  }

  /**
   * Checks that an artifact is present by loading one of its classes, without initializing it.
   *
   * @throws IllegalStateException if the class cannot be loaded, or if its jar has a different
   *     minor version from another artifact in the same group
   */
  public RequiredLibraries require(String group, String artifact, String className) {
    String version;
    try {
      version = requireNonNullElse(load(className).getPackage().getImplementationVersion(), "");
    } catch (ClassNotFoundException | LinkageError e) {
      throw new IllegalStateException(
          "%s needs %s:%s, which is missing or incompatible with the other jars (%s); check the application's exclusions and versions"
              .formatted(user, group, artifact, e),
          e);
    }
    Matcher minor = MINOR_VERSION.matcher(version);
    if (minor.lookingAt()) {
      requireOneVersion(group, new Found(artifact, version, minor.group()));
    }
    return this;
  }

  private void requireOneVersion(String group, Found found) {
    Found first = firstByGroup.computeIfAbsent(group, _ -> found);
    if (!first.minorVersion().equals(found.minorVersion())) {
      throw new IllegalStateException(
          "%s needs one version of %s, but found %s %s and %s %s; import the BOM of the newer version"
              .formatted(
                  user,
                  group,
                  first.artifact(),
                  first.version(),
                  found.artifact(),
                  found.version()));
    }
  }

  /**
   * Checks that the JDK can load its host name resolver. This fails if dnsjava was relocated, or
   * shaded into a jar that is not a multi-release jar.
   *
   * @throws IllegalStateException if the resolver cannot be loaded
   */
  public static void requireHostResolver() {
    try {
      var _ = InetAddress.getByName("localhost");
    } catch (UnknownHostException _) {
      // The lookup failed, but we only care that the resolver loaded.
    } catch (ServiceConfigurationError e) {
      throw new IllegalStateException(
          "this JVM cannot resolve host names (%s); exclude META-INF/services/java.net.spi.InetAddressResolverProvider from a jar that includes dnsjava"
              .formatted(e.getMessage()),
          e);
    }
  }
}
