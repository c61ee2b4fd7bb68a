package io.paceline.benchmarks.calls;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The locations of the programs under test, as passed in by {@code tools/benchmarks/run}. */
final class Installation {

  /** The class path for running the applications with Paceline's adapters. */
  static final String OWN_CLASS_PATH = System.getProperty("java.class.path");

  @Option(names = "--alternatives")
  Path alternatives = Path.of("");

  @Option(names = "--consul")
  String consul = "";

  /** Returns the directory containing the application classes. */
  private static Path applications() {
    return Path.of(
        URI.create(
            Installation.class.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  /**
   * Returns a class path with the applications and another system's programs and libraries, but not
   * Paceline.
   */
  String classPath(String name) throws IOException {
    return String.join(
        File.pathSeparator,
        applications().toString(),
        alternatives.toString(),
        Files.readString(alternatives.resolve(name + ".txt")).strip());
  }
}
