package io.paceline.examples;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A child JVM with this program's class path, and the line that it printed when it was ready. */
record DemoProcess(Process process, String banner) implements AutoCloseable {
  /** Starts the JVM and waits for its banner. It is killed when this JVM exits, even by Ctrl-C. */
  static DemoProcess start(String mainClass, List<String> arguments) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var builder = new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), mainClass);
    builder.command().addAll(arguments);
    // The user's own settings could make the demo join a real cluster.
    builder.environment().keySet().removeIf(name -> name.startsWith("PACELINE_"));
    Path log = Files.createTempFile("paceline-demo", ".log");
    log.toFile().deleteOnExit();
    Process process = builder.redirectError(log.toFile()).start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> killAndWait(process)));
    String banner = process.inputReader(StandardCharsets.UTF_8).readLine();
    if (banner == null) {
      Files.copy(log, System.err);
      throw new IOException(mainClass + " exited at startup; its log is above");
    }
    System.out.println("  " + banner);
    return new DemoProcess(process, banner);
  }

  @Override
  public void close() {
    killAndWait(process);
  }

  private static void killAndWait(Process process) {
    process.destroyForcibly().onExit().join();
  }
}
