package io.paceline.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints a summary line for each test class and the reason for each skipped test. Each class's
 * standard output and error are redirected to {@code target/test-output/CLASS.txt}, and the tail of
 * that file is printed if a test fails. JUnit discovers this listener through the service loader.
 * It does nothing outside Maven.
 */
public final class TestOutput implements TestExecutionListener {
  private static final int LINES_OF_A_FAILURE = 200;

  private @Nullable ClassRun running;

  /**
   * Returns whether the tests are running under Maven, which sets the {@code basedir} property.
   * IDEs don't set it, and they already display each test's output.
   */
  private static boolean isMaven() {
    return System.getProperty("basedir") != null;
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (running == null
        && isMaven()
        && test.getSource().orElse(null) instanceof ClassSource source) {
      running = new ClassRun(test, source.getClassName());
    }
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    if (running != null) {
      running.skipped.add(test.getDisplayName() + ": " + reason);
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    ClassRun run = running;
    if (run == null) {
      return;
    }
    run.count(test, result);
    if (test.equals(run.testClass)) {
      running = null;
      run.end();
    }
  }

  /**
   * Tracks the execution of one top-level test class, redirecting its output to a file until it
   * finishes.
   */
  private static final class ClassRun {
    /** The maximum length of a skip reason, so that long reasons do not flood the console. */
    private static final int REASON_MAX = 300;

    final List<String> skipped = new ArrayList<>();
    private final TestIdentifier testClass;
    private final String name;
    private final PrintStream console = System.out;
    private final PrintStream errors = System.err;
    private final long startNanos = System.nanoTime();
    private final Path file;
    private final PrintStream output;
    private int passed;
    private int failed;

    ClassRun(TestIdentifier testClass, String name) {
      this.testClass = testClass;
      this.name = name;
      file = Path.of("target", "test-output", name + ".txt");
      try {
        Files.createDirectories(file.getParent());
        output = new PrintStream(Files.newOutputStream(file), true, UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      System.setOut(output);
      System.setErr(output);
    }

    synchronized void count(TestIdentifier test, TestExecutionResult result) {
      switch (result.getStatus()) {
        case SUCCESSFUL -> passed += test.isTest() ? 1 : 0;
        case FAILED -> failed++;
        case ABORTED ->
            skipped.add(
                test.getDisplayName()
                    + ": "
                    + result.getThrowable().map(Throwable::getMessage).orElse(""));
      }
    }

    void end() {
      System.setOut(console);
      System.setErr(errors);
      output.close();
      long millis = (System.nanoTime() - startNanos) / 1_000_000;
      StringBuilder line = new StringBuilder();
      line.append(failed > 0 ? "FAILED  " : "ok      ").append(name).append(": ").append(passed);
      line.append(" passed");
      if (failed > 0) {
        line.append(", ").append(failed).append(" failed");
      }
      if (!skipped.isEmpty()) {
        line.append(", ").append(skipped.size()).append(" skipped");
      }
      line.append(" (").append(millis / 1000).append('.').append(millis / 100 % 10).append(" s)");
      skipped.stream()
          .distinct()
          .map(
              reason ->
                  reason.length() > REASON_MAX ? reason.substring(0, REASON_MAX) + " ..." : reason)
          .forEach(reason -> line.append("\n        skipped: ").append(reason));
      if (failed > 0) {
        line.append("\n--- ").append(file).append('\n').append(endOfOutput()).append("---");
      }
      console.println(line);
    }

    private String endOfOutput() {
      try {
        List<String> lines = new String(Files.readAllBytes(file), UTF_8).lines().toList();
        int first = Math.max(0, lines.size() - LINES_OF_A_FAILURE);
        return String.join("\n", lines.subList(first, lines.size())) + "\n";
      } catch (IOException e) {
        return e + "\n";
      }
    }
  }
}
