package io.paceline.benchmarks.calls;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The locations of the programs under test, as passed in by the {@code run} script. */
final class Installation {
  /** The package of the sources in {@code rivals/}. */
  static final String RIVALS = "io.paceline.benchmarks.calls.rivals.";

  /** The class path for running the applications with Paceline's adapters. */
  static final String OWN_CLASS_PATH = System.getProperty("java.class.path");

  @Option(names = "--jar", hidden = true)
  Path jar = Path.of("");

  @Option(names = "--rivals", hidden = true)
  Path rivals = Path.of("");

  @Option(names = "--haproxy", hidden = true)
  String haproxy = "";

  @Option(names = "--serf", hidden = true)
  String serf = "";

  @Option(names = "--consul", hidden = true)
  String consul = "";

  /** The directory with the classes of the applications. */
  static Path applications() {
    return Path.of(
        URI.create(
            Installation.class.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  /**
   * Returns a class path with the applications and another system's libraries, but not Paceline.
   */
  String classPath(String rival) throws IOException {
    return String.join(
        File.pathSeparator,
        applications().toString(),
        rivals.resolve("classes").toString(),
        Files.readString(rivals.resolve(rival + ".txt")).strip());
  }
}
