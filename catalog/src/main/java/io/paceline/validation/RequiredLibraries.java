package io.paceline.validation;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the class path when a part starts. The JVM loads a class at its first use, which may be
 * hours later and on a thread that can only log the error (ADR 106). Not thread-safe.
 *
 * <p>A class is named by a literal in a lambda, so that it is loaded here and not before, and so
 * that tools which relocate or remove classes see the reference.
 */
public final class RequiredLibraries {
  private static final Pattern MINOR_VERSION = Pattern.compile("\\d+\\.\\d+");

  private record Found(String artifact, String minorVersion) {}

  private final String user;
  private final Map<String, Found> firstByGroup = new HashMap<>();

  private RequiredLibraries(String user) {
    this.user = user;
  }

  /** Begins the check for a part, such as {@code "the DNS server"}. */
  public static RequiredLibraries of(String user) {
    return new RequiredLibraries(user);
  }

  /** Whether a class and its supertypes can be loaded. */
  public static boolean isPresent(Supplier<Class<?>> type) {
    try {
      Class<?> unused = type.get();
      return true;
    } catch (NoClassDefFoundError e) {
      return false;
    }
  }

  /**
   * Requires an artifact, given one of its classes.
   *
   * @throws IllegalStateException if the class cannot be loaded, or if its jar states another minor
   *     version than an earlier one of the group
   */
  public RequiredLibraries require(String group, String artifact, Supplier<Class<?>> type) {
    String version;
    try {
      version = type.get().getPackage().getImplementationVersion();
    } catch (LinkageError e) {
      throw new IllegalStateException(
          "%s needs %s:%s, which is missing or does not fit the other jars (%s); check the application's exclusions and versions"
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
   * Requires that the JDK can load its resolver of host names. From JDK 18 on, it cannot if dnsjava
   * was merged into a jar that is no multi-release jar.
   *
   * @throws IllegalStateException if it cannot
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
