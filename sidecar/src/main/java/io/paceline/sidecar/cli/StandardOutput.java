package io.paceline.sidecar.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.sidecar.log.Journal;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The process's standard output. It remembers why a write failed, which {@link PrintStream} hides,
 * so that a command whose result is lost does not succeed. Thread-safe.
 */
public final class StandardOutput extends OutputStream {
  private final FileOutputStream file = new FileOutputStream(FileDescriptor.out);
  private volatile @Nullable IOException failure;

  private StandardOutput() {}

  /** Replaces {@code System.out} with a stream that writes UTF-8 in any locale. */
  public static StandardOutput install() {
    StandardOutput output = new StandardOutput();
    System.setOut(new PrintStream(output, true, UTF_8));
    return output;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      file.write(bytes, offset, length);
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  /** Reports lost output on standard error, and then turns a command's success into a failure. */
  public int exitStatus(int ofCommand) {
    IOException lost = failure;
    if (lost == null || isClosedByReader(lost)) {
      return ofCommand;
    }
    System.err.println(
        Journal.asError("paceline: could not write to standard output: " + lost.getMessage()));
    return ofCommand == ExitCode.OK.status() ? ExitCode.FAILED.status() : ofCommand;
  }

  /**
   * Returns whether a reader such as {@code head} has stopped early. The C library translates the
   * message, but on Unix, a pipe or a socket is known by having no position.
   */
  private boolean isClosedByReader(IOException e) {
    try {
      var _ = file.getChannel().position();
    } catch (IOException _) {
      return true;
    }
    return String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("pipe"); // Windows
  }
}
