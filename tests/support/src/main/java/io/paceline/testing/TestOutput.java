package io.paceline.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.LogManager;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints the reason for each skipped test, which Maven only counts. Each class's standard output
 * and error are redirected to {@code target/test-output/CLASS.txt}, and the tail of that file is
 * printed if a test fails. JUnit discovers this listener through the service loader. It does
 * nothing outside Maven.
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
    } else if (isMaven()) {
      System.out.println("Skipped " + test.getDisplayName() + ": " + reason);
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    ClassRun run = running;
    if (run == null) {
      return;
    }
    run.record(test, result);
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
    private static final int MAX_REASON_LENGTH = 300;

    final List<String> skipped = new ArrayList<>();
    private final TestIdentifier testClass;
    private final String name;
    private final PrintStream console = System.out;
    private final PrintStream errors = System.err;
    private final Path file;
    private final PrintStream output;
    private boolean failed;

    ClassRun(TestIdentifier testClass, String name) {
      this.testClass = testClass;
      this.name = name;
      file = Path.of("target", "test-output", name + ".txt");
      try {
        Files.createDirectories(file.getParent());
        output = new PrintStream(Files.newOutputStream(file), true, UTF_8);
        System.setOut(output);
        System.setErr(output);
        // The console handler of java.util.logging would keep writing to the previous stream.
        LogManager.getLogManager().readConfiguration();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    synchronized void record(TestIdentifier test, TestExecutionResult result) {
      switch (result.getStatus()) {
        case SUCCESSFUL -> {}
        case FAILED -> failed = true;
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
      skipped.stream()
          .distinct()
          .map(
              reason ->
                  reason.length() > MAX_REASON_LENGTH
                      ? reason.substring(0, MAX_REASON_LENGTH) + " ..."
                      : reason)
          .forEach(reason -> console.println("Skipped in " + name + ": " + reason));
      if (failed) {
        console.println("--- " + file + "\n" + endOfOutput() + "---");
      }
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
