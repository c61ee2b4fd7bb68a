package io.paceline.seeds;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.gossip.cluster.SeedProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Gets seeds from the whitespace-separated output of a command. The command runs without a shell,
 * and is killed when the node interrupts the call. Its arguments and its output may contain
 * secrets, so they never appear in messages. Immutable.
 */
final class CommandSeeds implements SeedProvider {
  static final String PREFIX = "exec:";

  /** Enough for 10,000 IPv4 addresses with their ports. */
  static final int OUTPUT_BYTES_MAX = 256 * 1024;

  private static final long POLL_MILLIS = 20;
  private static final Pattern SPACE = Pattern.compile("\\s+");

  private final List<String> command;

  /**
   * Creates a provider from a command line: the program and its arguments, separated by whitespace.
   */
  CommandSeeds(String line) {
    command = words(line);
    if (command.isEmpty()) {
      throw new IllegalArgumentException("seed \"exec:\" must be exec:PROGRAM [ARGUMENT...]");
    }
  }

  private static List<String> words(String text) {
    return SPACE.splitAsStream(text).filter(word -> !word.isEmpty()).toList();
  }

  @Override
  public List<String> seeds(InetSocketAddress self) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try (InputStream stdout = process.getInputStream()) {
      process.getOutputStream().close();
      String output = read(process, stdout);
      if (process.exitValue() != 0) {
        throw new IOException("the command ended with status " + process.exitValue());
      }
      return words(output);
    } finally {
      kill(process);
    }
  }

  /**
   * Reads the output by polling, because a blocking read ignores interrupts, and a child of the
   * command may keep the pipe open.
   */
  private static String read(Process process, InputStream stdout)
      throws IOException, InterruptedException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    for (boolean ended = false; !ended; ) {
      ended = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
      for (int bytes = stdout.available(); bytes > 0; bytes = stdout.available()) {
        output.writeBytes(stdout.readNBytes(bytes));
        if (output.size() > OUTPUT_BYTES_MAX) {
          throw new IOException("the command printed more than " + OUTPUT_BYTES_MAX + " bytes");
        }
      }
    }
    return output.toString(UTF_8);
  }

  /** Kills the process before its children, so that it cannot react to their exit. */
  private static void kill(Process process) {
    if (process.isAlive()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Override
  public String name() {
    return PREFIX + command.get(0);
  }
}
