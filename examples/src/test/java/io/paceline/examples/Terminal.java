package io.paceline.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.examples.Tutorial.Step;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;

/**
 * A bash session in which a test types the steps of a tutorial. Closing it kills its processes.
 *
 * <p>Output is compared with the page's line by line, in any order. On the page, {@code …} stands
 * for any text, and a process ID for any other.
 */
final class Terminal implements AutoCloseable {
  private static final Pattern EXIT = Pattern.compile("<exit (\\d+)>\n");
  private static final Pattern PROCESS_ID = Pattern.compile("(?<=process |PID )\\d+");

  private final Path log;
  private final Process bash;

  /** The length of the output that earlier steps have printed. */
  private int seen;

  private interface Launcher {
    Process start(ProcessBuilder builder) throws IOException;
  }

  private Terminal(Path directory, Launcher launcher) throws IOException {
    log = Files.createTempFile(directory, "terminal", ".log");
    var builder = new ProcessBuilder(RealProgram.BASH.path().toString(), "-O", "expand_aliases");
    Shell.useThisJava(builder);
    bash = launcher.start(builder.redirectErrorStream(true).redirectOutput(log.toFile()));
    run("cd '" + directory + "'");
  }

  /** A terminal on this machine, where Maven reaches its repositories. */
  static Terminal open(Path directory) throws IOException {
    return new Terminal(directory, ProcessBuilder::start);
  }

  /** A terminal on a host whose ports are all free. */
  static Terminal open(Path directory, IsolatedHost host) throws IOException {
    return new Terminal(directory, host::start);
  }

  /** Runs a command that must succeed, and returns its output. */
  String run(String command) throws IOException {
    type(command);
    patiently().untilAsserted(() -> assertThat(output()).containsPattern(EXIT));
    String output = output();
    Matcher exit = EXIT.matcher(output);
    assertThat(exit.find() && exit.group(1).equals("0")).as("%s%s", command, output).isTrue();
    return output.substring(0, exit.start());
  }

  /** Runs a step. If the page shows its output, it must print those lines and no others. */
  void run(Step step) throws IOException {
    String output = run(step.command());
    if (!step.output().isEmpty()) {
      assertHasLines(output, step.output());
      List<Pattern> shown = patterns(step.output());
      assertThat(output.lines())
          .allMatch(line -> shown.stream().anyMatch(each -> each.matcher(line).matches()));
    }
  }

  /** Runs a step that only reads, until the cluster has reached the state that the page shows. */
  void repeat(Step step) {
    patiently().pollInSameThread().untilAsserted(() -> run(step));
  }

  /** Starts a program that keeps running, and waits for the lines that the page shows. */
  void start(Step step) throws IOException {
    type(step.command());
    awaitLines(step.output());
  }

  /** Waits until the running program has printed these lines. */
  void awaitLines(String shown) {
    patiently()
        .failFast(() -> assertThat(output()).doesNotContainPattern(EXIT))
        .untilAsserted(() -> assertHasLines(output(), shown));
  }

  /** Ignores what has been printed so far. */
  void clear() throws IOException {
    seen += output().length();
  }

  /** Replaces the page's process ID in a command with the one that the running program printed. */
  String withProcessId(String command) throws IOException {
    return command.replaceFirst(
        "\\d+$", PROCESS_ID.matcher(output()).results().findFirst().orElseThrow().group());
  }

  private void type(String command) throws IOException {
    clear();
    String line = "{ %s\n} </dev/null; echo \"<exit $?>\"\n".formatted(command);
    bash.getOutputStream().write(line.getBytes(UTF_8));
    bash.getOutputStream().flush();
  }

  private String output() throws IOException {
    return new String(Files.readAllBytes(log), UTF_8).substring(seen);
  }

  private static void assertHasLines(String output, String shown) {
    for (Pattern line : patterns(shown)) {
      assertThat(output.lines()).as("%s", line).anyMatch(line.asMatchPredicate());
    }
  }

  private static List<Pattern> patterns(String shown) {
    return shown
        .lines()
        .map(line -> PROCESS_ID.matcher(line).replaceAll("…").split("…", -1))
        .map(parts -> Arrays.stream(parts).map(Pattern::quote).collect(Collectors.joining(".*")))
        .map(Pattern::compile)
        .toList();
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(5));
  }

  @Override
  public void close() {
    bash.descendants().forEach(ProcessHandle::destroyForcibly);
    bash.destroyForcibly().onExit().join();
  }
}
