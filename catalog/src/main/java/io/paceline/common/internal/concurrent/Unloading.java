package io.paceline.common.internal.concurrent;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.runtime.ObjectMethods;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents static fields in the JDK from pinning Paceline's class loader, so that a container can
 * unload the application (decision 18). Does nothing if Paceline was loaded by the system class
 * loader. Thread-safe.
 */
final class Unloading {
  private static final Logger log = LoggerFactory.getLogger(Unloading.class);

  private Unloading() {}

  /** Returns whether Paceline's classes could ever be unloaded. */
  private static boolean isPossible() {
    return Unloading.class.getClassLoader() != ClassLoader.getSystemClassLoader();
  }

  /**
   * Works around JDK-8078641: JDK 17 retains the last record type whose {@code equals}, {@code
   * hashCode} or {@code toString} was linked. Linking those methods for a JDK type evicts that
   * entry.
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
    } catch (Throwable e) { // bootstrap() declares Throwable
      log.debug("could not clear the JDK's cache of method handles", e);
    }
  }
}
