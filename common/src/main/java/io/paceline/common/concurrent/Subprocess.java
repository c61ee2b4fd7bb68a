package io.paceline.common.concurrent;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs an external program in a way that an interrupt can abort. */
public final class Subprocess {
  private static final long POLL_MILLIS = 20;

  /** Receives a program's standard output in chunks. */
  public interface Output {
    void accept(byte[] chunk) throws IOException;
  }

  private Subprocess() {}

  /**
   * Runs a program without input, and returns its exit status. The program and its descendants are
   * killed if the caller is interrupted, or if {@code output} throws.
   */
  public static int run(ProcessBuilder program, Output output)
      throws IOException, InterruptedException {
    Process process = program.start();
    InputStream pipe = process.getInputStream();
    try {
      process.getOutputStream().close();
      // Poll, because a blocking read ignores interrupts, and a child may keep the pipe open.
      for (boolean ended = false; !ended; ) {
        ended = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
        output.accept(pipe.readNBytes(pipe.available()));
      }
      return process.exitValue();
    } finally {
      List<ProcessHandle> descendants =
          process.isAlive() ? process.descendants().toList() : List.of();
      // Kill the parent first, so that it cannot react to their exit. This also closes the pipe.
      process.destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
