package io.paceline.common.internal.concurrent;

import io.paceline.common.internal.validation.SecretNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs an external program interruptibly. */
public final class Subprocess {
  private static final long POLL_MILLIS = 20;

  /** Receives a program's standard output in chunks. */
  public interface Output {
    void accept(byte[] chunk) throws IOException;
  }

  private Subprocess() {}

  /**
   * Rejects a command in which the JVM would replace characters with question marks, as it does in
   * a process without a locale.
   */
  public static void requireEncodable(List<String> command) {
    Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding"));
    boolean passesUtf16 = System.getProperty("os.name").startsWith("Windows");
    if (!passesUtf16 && !command.stream().allMatch(charset.newEncoder()::canEncode)) {
      throw new IllegalArgumentException(
          "an argument has characters that the locale cannot encode; set LC_ALL=C.UTF-8");
    }
  }

  /**
   * Runs a program with empty standard input and returns its exit code. The program and its
   * descendants are killed if the caller is interrupted or {@code output} throws.
   *
   * <p>The program does not inherit Paceline's or Consul's secrets, because its output may be
   * published.
   */
  public static int run(ProcessBuilder program, Output output)
      throws IOException, InterruptedException {
    requireEncodable(program.command());
    program
        .environment()
        .entrySet()
        .removeIf(variable -> SecretNames.isSecret(variable.getKey(), variable.getValue()));
    Process process = program.start();
    InputStream pipe = process.getInputStream();
    try {
      process.getOutputStream().close();
      // Poll for output. A blocking read cannot be interrupted and would hang if a child process
      // kept the pipe open.
      for (boolean ended = false; !ended; ) {
        ended = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
        output.accept(pipe.readNBytes(pipe.available()));
      }
      return process.exitValue();
    } finally {
      List<ProcessHandle> descendants =
          process.isAlive() ? process.descendants().toList() : List.of();
      // Kill the parent first so that it cannot react to its children exiting. This also closes the
      // pipe.
      process.destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
