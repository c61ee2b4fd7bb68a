package io.paceline.sidecar.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import io.paceline.sidecar.log.AgentLog;
import io.paceline.sidecar.log.Journal;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.SoftReference;

/**
 * Terminates the agent when it runs out of memory, so that its supervisor restarts it. Otherwise it
 * would remain in the cluster and keep serving potentially inconsistent state.
 */
final class OutOfMemoryExit extends AppenderBase<ILoggingEvent> {
  /*
   * The launcher passes -XX:+ExitOnOutOfMemoryError, but "java -jar" does not, and a running JVM
   * cannot set it. Event loops and futures catch errors, so there are two signs:
   *
   * 1. The error is logged. That is the usual case when one large allocation fails.
   * 2. The heap is so full that logging fails too. The JVM clears all soft references before it
   *    throws, which wakes a thread; that thread then tests whether memory is left.
   */

  private static final String MESSAGE = "out of memory; exiting. Give the agent a larger heap.";

  // The lines are encoded while there is memory, so they have no timestamp.
  private static final byte[] TEXT_LINE = line(MESSAGE);
  private static final byte[] JSON_LINE =
      line("{\"@level\":\"error\",\"@message\":\"" + MESSAGE + "\",\"@module\":\"Agent\"}");

  // The same exit status that the JVM uses for -XX:+ExitOnOutOfMemoryError.
  private static final int STATUS = ExitCode.UNAVAILABLE.status();
  private static final int PROBE_PIECES = 32;
  private static final int PROBE_PIECE_BYTES = 64 << 10;

  private static boolean installed; // guarded by OutOfMemoryExit.class

  private OutOfMemoryExit() {}

  private static byte[] line(String text) {
    return Journal.asError(text + "\n").getBytes(US_ASCII);
  }

  static synchronized void install() {
    if (!installed) {
      installed = true;
      // Initialize the classes that halt() needs now, while memory is still available.
      Runtime.getRuntime().removeShutdownHook(new Thread());
      AgentLog.addAppender(new OutOfMemoryExit(), Level.WARN);
      Thread watcher = new Thread(OutOfMemoryExit::watch, "paceline-memory");
      watcher.setDaemon(true);
      watcher.start();
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    for (IThrowableProxy thrown = event.getThrowableProxy();
        thrown != null;
        thrown = thrown.getCause()) {
      // The JVM reports a lack of threads with the same class, but that passes and corrupts
      // nothing.
      if (thrown.getClassName().equals(OutOfMemoryError.class.getName())
          && !String.valueOf(thrown.getMessage()).contains("native thread")) {
        exit();
      }
    }
  }

  private static void watch() {
    try {
      ReferenceQueue<Object> cleared = new ReferenceQueue<>();
      while (true) {
        Reference<Object> canary = new SoftReference<>(new Object(), cleared);
        try {
          probe();
          cleared.remove();
        } finally {
          Reference.reachabilityFence(canary);
        }
      }
    } catch (OutOfMemoryError _) {
      exit();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Tests whether the heap is full by trying to allocate memory. A cleared soft reference alone is
   * not proof, because the JVM also clears soft references based on their age.
   */
  private static void probe() {
    Runtime runtime = Runtime.getRuntime();
    if (runtime.totalMemory() - runtime.freeMemory() > runtime.maxMemory() / 4 * 3) {
      byte[][] pieces = new byte[PROBE_PIECES][];
      try {
        // Use a plain loop, because linking a lambda while the heap is full could throw something
        // other than OutOfMemoryError.
        for (int i = 0; i < pieces.length; i++) {
          pieces[i] = new byte[PROBE_PIECE_BYTES];
        }
      } finally {
        Reference.reachabilityFence(pieces);
      }
    }
  }

  private static void exit() {
    try {
      byte[] line = AgentLog.isJson() ? JSON_LINE : TEXT_LINE;
      System.err.write(line, 0, line.length);
      AgentLog.flush();
    } finally {
      Runtime.getRuntime().halt(STATUS);
    }
  }
}
