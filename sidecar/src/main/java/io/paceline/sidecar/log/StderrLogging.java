package io.paceline.sidecar.log;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * The agent's slf4j provider: one line per event on standard error. slf4j-simple's timestamps would
 * load the JDK's locale support, a sixth of the time from process start to the first response. It
 * is selected by {@link #install}, not as a service, so an application with this module on its
 * class path keeps its own logging. Thread-safe.
 */
public final class StderrLogging implements SLF4JServiceProvider {
  /** {@code debug} shows more, {@code warn} less. */
  public static final String LEVEL_PROPERTY = "paceline.log.level";

  /** {@code json} for one object per line, or {@code text}. */
  static final String FORMAT_PROPERTY = "paceline.log.format";

  private static final String PROVIDER_PROPERTY = "slf4j.provider";
  private static final String VERBOSITY_PROPERTY = "slf4j.internal.verbosity";
  private static final String API_VERSION = "2.0.99"; // any of slf4j 2.0

  private final IMarkerFactory markers = new BasicMarkerFactory();
  private final MDCAdapter mdc = new NOPMDCAdapter();
  private final Map<String, Logger> loggers = new ConcurrentHashMap<>();
  private final ILoggerFactory factory =
      name -> loggers.computeIfAbsent(name, n -> new StderrLogger(n, level(n), !isOfLibrary(n)));

  /**
   * Sets the level of loggers created later.
   *
   * @throws IllegalArgumentException if there is no such level
   */
  public static void setLevel(String name) {
    if (parse(name).isEmpty()) {
      throw new IllegalArgumentException(
          "log level must be trace, debug, info, warn or error, not \"" + name + '"');
    }
    System.setProperty(LEVEL_PROPERTY, name);
  }

  /**
   * Sets the format of loggers created later: {@code text} or {@code json}.
   *
   * @throws IllegalArgumentException for any other format
   */
  public static void setFormat(String name) {
    if (!name.equals("text") && !name.equals("json")) {
      throw new IllegalArgumentException("log format must be text or json, not \"" + name + '"');
    }
    System.setProperty(FORMAT_PROPERTY, name);
  }

  /** Has no effect if logging has started or the user selected another provider. */
  public static void install() {
    setIfAbsent(PROVIDER_PROPERTY, StderrLogging.class.getName());
    setIfAbsent(VERBOSITY_PROPERTY, "WARN"); // suppresses slf4j's notice about the provider
  }

  private static void setIfAbsent(String property, String value) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, value);
    }
  }

  private static boolean isOfLibrary(String logger) {
    return logger.startsWith("io.netty.")
        || logger.startsWith("javax.jmdns.")
        || logger.startsWith("org.xbill.") // at debug it logs the correct signature of a forgery
        || logger.startsWith("org.apache.hc.");
  }

  /** Below these levels, library messages are internal details or can be triggered remotely. */
  private static Level level(String logger) {
    if (logger.startsWith("javax.jmdns.")) {
      return Level.ERROR;
    }
    if (isOfLibrary(logger)) {
      return Level.WARN;
    }
    return parse(System.getProperty(LEVEL_PROPERTY, "info")).orElse(Level.INFO);
  }

  private static Optional<Level> parse(String name) {
    String named = name.toUpperCase(Locale.ROOT);
    return Arrays.stream(Level.values()).filter(level -> level.name().equals(named)).findFirst();
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return factory;
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return markers;
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return mdc;
  }

  @Override
  public String getRequestedApiVersion() {
    return API_VERSION;
  }

  @Override
  public void initialize() {}

  /** The last part of a logger's name is enough to find the class. */
  static String shortName(@Nullable String name) {
    return name == null ? "" : name.substring(name.lastIndexOf('.') + 1);
  }
}
