package io.paceline.testing.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.testing.agent.PacelineJar.Result;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A CLI command that runs in this JVM, because starting a JVM per command would dominate the test
 * time. Output is captured per thread, so commands can run beside each other and beside in-process
 * agents.
 */
public final class InProcessCommand {
  /**
   * The CLI's main class. It is loaded reflectively to avoid a dependency cycle, since the
   * sidecar's tests depend on this module.
   */
  private static final String COMMAND = "io.paceline.sidecar.cli.PacelineCommand";

  private static final ThreadLocal<OutputStream> THREAD_OUT = new ThreadLocal<>();
  private static final ThreadLocal<OutputStream> THREAD_ERR = new ThreadLocal<>();

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final CompletableFuture<Integer> exitCode;

  private InProcessCommand(List<String> words) {
    exitCode =
        CompletableFuture.supplyAsync(
            () -> execute(words), task -> new Thread(task, "command").start());
  }

  /** Runs a command to completion. */
  public static Result run(String... words) {
    return start(List.of(words)).finish();
  }

  /** Starts a command. A streaming command, such as {@code watch}, runs until its agent stops. */
  public static synchronized InProcessCommand start(List<String> words) {
    if (!(System.out instanceof PerThreadStream)) {
      System.setOut(new PerThreadStream(THREAD_OUT, System.out));
    }
    if (!(System.err instanceof PerThreadStream)) {
      System.setErr(new PerThreadStream(THREAD_ERR, System.err));
    }
    return new InProcessCommand(words);
  }

  /** Returns the standard output so far. */
  public String out() {
    return PacelineJar.text(out.toByteArray());
  }

  /** Waits for the command to exit. */
  public Result finish() {
    int code = exitCode.orTimeout(3, TimeUnit.MINUTES).join();
    return new Result(code, out(), PacelineJar.text(err.toByteArray()));
  }

  private int execute(List<String> words) {
    THREAD_OUT.set(out);
    THREAD_ERR.set(err);
    try {
      return (int) Class.forName(COMMAND).getMethod("run", List.class).invoke(null, words);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("could not run " + COMMAND, e);
    }
  }

  /** Writes to the current thread's own stream if it has one, and otherwise to the shared one. */
  private static final class PerThreadStream extends PrintStream {
    PerThreadStream(ThreadLocal<OutputStream> own, OutputStream shared) {
      super(
          new OutputStream() {
            @Override
            public void write(int b) throws IOException {
              write(new byte[] {(byte) b});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
              Objects.requireNonNullElse(own.get(), shared).write(bytes, offset, length);
            }
          },
          true,
          UTF_8);
    }
  }
}
