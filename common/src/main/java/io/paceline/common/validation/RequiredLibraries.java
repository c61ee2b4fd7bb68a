package io.paceline.common.validation;

import io.paceline.common.concurrent.NativeImage;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the class path when a component starts. The JVM loads a class at its first use, which may
 * be hours later and on a thread that can only log the error (ADR 106). Not thread-safe.
 *
 * <p>Classes are referenced by name, because this module depends on none of the libraries. Tools
 * that relocate classes, such as Maven's shade plugin, also rewrite such string constants.
 */
public final class RequiredLibraries {
  private static final Pattern MINOR_VERSION = Pattern.compile("\\d+\\.\\d+");

  private record Found(String artifact, String minorVersion) {}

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
      Class<?> unused = type.get();
      return true;
    } catch (NoClassDefFoundError e) {
      return false;
    }
  }

  /** Requires the Netty artifacts that every networked component needs. */
  public RequiredLibraries requireNetty() {
    return require("io.netty", "netty-common", "io.netty.util.NetUtil")
        .require("io.netty", "netty-buffer", "io.netty.buffer.ByteBuf")
        .require("io.netty", "netty-transport", "io.netty.channel.Channel")
        .require("io.netty", "netty-handler", "io.netty.handler.ssl.SslHandler");
  }

  /** Requires the classes of Netty's epoll transport. Its native library is optional. */
  public RequiredLibraries requireEpoll() {
    return require(
            "io.netty", "netty-transport-native-unix-common", "io.netty.channel.unix.UnixChannel")
        .require("io.netty", "netty-transport-classes-epoll", "io.netty.channel.epoll.Epoll");
  }

  /**
   * Requires an artifact, given the name of one of its classes. The class is not initialized.
   *
   * @throws IllegalStateException if the class cannot be loaded, or if its jar has a different
   *     minor version from another artifact in the same group
   */
  public RequiredLibraries require(String group, String artifact, String className) {
    if (NativeImage.IS_RUNNING) {
      return this; // a native image can only look up classes that are listed in its metadata
    }
    String version;
    try {
      Class<?> type = Class.forName(className, false, RequiredLibraries.class.getClassLoader());
      version = type.getPackage().getImplementationVersion();
    } catch (ClassNotFoundException | LinkageError e) {
      throw new IllegalStateException(
          "%s needs %s:%s, which is missing or incompatible with the other jars (%s); check the application's exclusions and versions"
              .formatted(user, group, artifact, e),
          e);
    }
    Matcher minor = MINOR_VERSION.matcher(version == null ? "" : version);
    if (minor.lookingAt()) {
      requireOneVersion(group, new Found(artifact, minor.group()));
    }
    return this;
  }

  private void requireOneVersion(String group, Found found) {
    Found first = firstByGroup.computeIfAbsent(group, unused -> found);
    if (!first.minorVersion().equals(found.minorVersion())) {
      throw new IllegalStateException(
          "%s needs one version of %s, but found %s %s and %s %s; import its BOM"
              .formatted(
                  user,
                  group,
                  first.artifact(),
                  first.minorVersion(),
                  found.artifact(),
                  found.minorVersion()));
    }
  }

  /**
   * Checks that the JDK can load its host name resolver. On JDK 18 and later, this fails if dnsjava
   * was shaded into a jar that is not a multi-release jar.
   *
   * @throws IllegalStateException if the resolver cannot be loaded
   */
  public static void requireHostResolver() {
    if (Runtime.version().feature() < 18) {
      return;
    }
    try {
      InetAddress unused = InetAddress.getByName("localhost");
    } catch (UnknownHostException e) {
      // The resolver works, which is all that matters.
    } catch (ServiceConfigurationError e) {
      throw new IllegalStateException(
          "this JVM cannot resolve host names (%s); a jar that includes dnsjava needs \"Multi-Release: true\" in its manifest"
              .formatted(e.getMessage()),
          e);
    }
  }
}
