package io.paceline.sidecar.cli;

import java.io.File;

/**
 * Settings of libraries for a small process that starts often. Properties set with {@code -D} take
 * precedence.
 */
final class LibraryDefaults {
  private LibraryDefaults() {}

  static void set() {
    setNetty();
    setJna();
  }

  /**
   * Unpooled buffers save a measured 80 ms of startup and 2.6 MB. Buffer events load all of Flight
   * Recorder even without a recording; disabling them sends the first packet 0.2 s earlier. Leak
   * detection wraps one buffer in 128 in another class; disabling it keeps call sites monomorphic.
   */
  private static void setNetty() {
    setIfAbsent("io.netty.allocator.type", "unpooled");
    setIfAbsent("io.netty.noPreferDirect", "true");
    setIfAbsent("io.netty.jfr.enabled", "false");
    setIfAbsent("io.netty.leakDetection.level", "disabled");
  }

  /** By default, JNA runs ldconfig and unpacks its native library into the home directory. */
  private static void setJna() {
    setIfAbsent("jna.platform.library.path", "");
    setIfAbsent("jna.tmpdir", System.getProperty("java.io.tmpdir"));
    File installed = new File(System.getProperty("java.home"), "lib/libjnidispatch.so");
    if (installed.exists()) { // by deploy/launcher/build
      setIfAbsent("jna.boot.library.path", installed.getParent());
      setIfAbsent("jna.nounpack", "true");
    }
  }

  private static void setIfAbsent(String property, String value) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, value);
    }
  }
}
