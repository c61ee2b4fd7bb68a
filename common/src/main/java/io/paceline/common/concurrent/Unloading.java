package io.paceline.common.concurrent;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.runtime.ObjectMethods;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents references from static fields of the JDK to Paceline's class loader, so that a container
 * can unload the application (ADR 103). It does nothing under the system class loader. Thread-safe.
 */
public final class Unloading {
  private static final Logger LOG = LoggerFactory.getLogger(Unloading.class);

  private static final String NETTY_JFR = "io.netty.jfr.enabled";

  private Unloading() {}

  /** Returns whether Paceline's classes could ever be unloaded. */
  public static boolean isPossible() {
    return !NativeImage.IS_RUNNING
        && Unloading.class.getClassLoader() != ClassLoader.getSystemClassLoader();
  }

  /**
   * Call it before the first use of Netty. Netty 4.2 adds a listener to the flight recorder that
   * stays until a recording starts. The property that turns this off is read once, and is set only
   * for that moment. A user's own value is left as it is.
   */
  public static synchronized void initializeNetty() {
    if (!isPossible() || System.getProperty(NETTY_JFR) != null) {
      return;
    }
    System.setProperty(NETTY_JFR, "false");
    try {
      Class.forName("io.netty.util.internal.PlatformDependent");
    } catch (ClassNotFoundException e) {
      LOG.debug("could not initialize Netty; the part that needs it reports that", e);
    } finally {
      System.clearProperty(NETTY_JFR);
    }
  }

  /**
   * JDK 17 keeps a type of the last record whose {@code equals}, {@code hashCode} or {@code
   * toString} was linked (JDK-8078641). Linking them for a type of the JDK replaces it.
   */
  static void forgetRecords() {
    if (!isPossible() || Runtime.version().feature() > 17) {
      return;
    }
    try {
      MethodHandle getter = MethodHandles.identity(String.class);
      for (String method : List.of("equals", "hashCode", "toString")) {
        ObjectMethods.bootstrap(
            MethodHandles.lookup(), method, MethodHandle.class, String.class, "value", getter);
      }
    } catch (Throwable e) { // as declared
      LOG.debug("could not clear the JDK's cache of method handles", e);
    }
  }
}
