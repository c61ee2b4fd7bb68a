package io.paceline.internal.seeds;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.common.internal.concurrent.Subprocess;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.internal.node.SeedForm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Gets seeds from the whitespace-separated output of a command. The command runs without a shell,
 * and is killed when the node interrupts the call. Its arguments and its output may contain
 * secrets, so they never appear in messages. Immutable.
 */
final class CommandSeeds implements SeedProvider {
  private static final String PREFIX = SeedForm.EXEC.prefix();

  /** The output size limit, which is enough for 10,000 IPv4 addresses with their ports. */
  static final int MAX_OUTPUT_BYTES = 256 * 1024;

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
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int status =
        Subprocess.run(
            new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD),
            chunk -> {
              output.writeBytes(chunk);
              if (output.size() > MAX_OUTPUT_BYTES) {
                throw new IOException(
                    "the command printed more than " + MAX_OUTPUT_BYTES + " bytes");
              }
            });
    if (status != 0) {
      throw new IOException("the command ended with status " + status);
    }
    return words(output.toString(UTF_8));
  }

  @Override
  public String name() {
    return PREFIX + command.getFirst();
  }
}
