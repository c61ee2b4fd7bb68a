package io.paceline.examples;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** A Java application that embeds a member and offers "web", in a process that can be killed. */
final class DemoApplication implements AutoCloseable {
  private final Process process;

  private DemoApplication(Process process) {
    this.process = process;
  }

  /** The entry point of the process. Arguments: NAME SEED PORT PATH. */
  public static void main(String[] args) throws Exception {
    Paceline paceline = Paceline.builder().node(args[0]).bind("127.0.0.1:0").join(args[1]).start();
    paceline.register(
        ServiceInstance.builder("web")
            .port(Integer.parseInt(args[2]))
            .attributes(Map.of("path", args[3]))
            .build());
    System.out.println(args[0] + " is up: a Java application with the library");
    Thread.currentThread().join(); // until it is killed
  }

  /** Returns when it has registered its instance. */
  static DemoApplication start(String name, String seed, int port, String path) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    Process process =
        new ProcessBuilder(
                java,
                "-cp",
                classPath,
                DemoApplication.class.getName(),
                name,
                seed,
                "" + port,
                path)
            .redirectError(ProcessBuilder.Redirect.DISCARD) // its log
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly)); // also on Ctrl-C
    BufferedReader out =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    String line = out.readLine(); // null if the process ended instead
    if (line == null) {
      throw new IOException(name + " did not start");
    }
    System.out.println("  " + line);
    return new DemoApplication(process);
  }

  /** Sends SIGKILL, and does not wait for the end of the process. */
  void kill() {
    process.destroyForcibly();
  }

  @Override
  public void close() {
    kill();
  }
}
