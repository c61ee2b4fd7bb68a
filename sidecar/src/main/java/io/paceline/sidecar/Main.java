package io.paceline.sidecar;

import io.paceline.common.concurrent.NativeImage;
import io.paceline.sidecar.cli.PacelineCommand;
import io.paceline.sidecar.log.AgentLog;
import java.io.File;
import java.util.List;

/** The entry point of {@code paceline}: the agent and its command-line client. */
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    tuneLibraries();
    if (args.length > 0 && args[0].equals("agent")) {
      AgentLog.writeInBackground();
    }
    int status;
    try {
      status = PacelineCommand.run(List.of(args));
    } finally {
      AgentLog.flush();
    }
    System.exit(status);
  }

  /**
   * Tunes the libraries for a small process that starts often. Properties set with {@code -D} take
   * precedence.
   */
  private static void tuneLibraries() {
    // Seeds are resolved every 15 s, so the default cache time of 30 s is too long.
    setIfAbsent("sun.net.inetaddr.ttl", "10");

    // No option has these types, whose classes picocli would load by reflection.
    setIfAbsent("picocli.converters.excludes", "java.sql.*,java.time.*");
    setIfAbsent("picocli.disable.closures", "true"); // Only Groovy has closures.

    // Unpooled buffers save a measured 80 ms of startup and 2.6 MB.
    setIfAbsent("io.netty.allocator.type", "unpooled");
    setIfAbsent("io.netty.noPreferDirect", "true");
    // Buffer events load all of Flight Recorder, which delays the first packet by 0.2 s.
    setIfAbsent("io.netty.jfr.enabled", "false");
    // Leak detection wraps one buffer in 128 in another class, so call sites are not monomorphic.
    setIfAbsent("io.netty.leakDetection.level", "disabled");

    // By default, JNA runs ldconfig and unpacks its native library into the home directory.
    setIfAbsent("jna.platform.library.path", "");
    setIfAbsent("jna.tmpdir", System.getProperty("java.io.tmpdir"));
    File installed = new File(System.getProperty("java.home"), "lib/libjnidispatch.so");
    if (!NativeImage.IS_RUNNING && installed.exists()) { // deploy/launcher/build installs it.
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
