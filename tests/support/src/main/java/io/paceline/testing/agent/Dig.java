package io.paceline.testing.agent;

import io.paceline.testing.RealProgram;
import io.paceline.testing.agent.PacelineJar.Result;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the real {@code dig}. The test fails immediately if it is not installed. */
public final class Dig {
  private final Path dig = RealProgram.DIG.path();

  /** Queries an agent and returns the full output. */
  public String ask(RunningAgent agent, String... question) {
    return ask(agent.dns(), question);
  }

  /** Queries the DNS server at the given host and port and returns the full output. */
  public String ask(String[] server, String... question) {
    List<String> words = new ArrayList<>();
    words.add(dig.toString());
    words.addAll(List.of("@" + server[0], "-p", server[1]));
    words.addAll(List.of("+tries=1", "+timeout=5"));
    words.addAll(List.of(question));
    Result result = PacelineJar.finish(new ProcessBuilder(words));
    if (result.exitCode() != 0) {
      throw new AssertionError(String.join(" ", words) + ": " + result.out() + result.err());
    }
    return result.out();
  }

  /** Returns the data of each record in the answer section, sorted alphabetically. */
  public List<String> answer(String[] server, String... question) {
    List<String> words = new ArrayList<>(List.of(question));
    words.add("+short");
    return ask(server, words.toArray(String[]::new)).lines().sorted().toList();
  }
}
