package io.paceline.benchmarks.calls;

import static io.paceline.benchmarks.calls.ProcessGroup.command;
import static io.paceline.benchmarks.calls.ProcessGroup.java;

import io.paceline.benchmarks.calls.ObservedMember.PrintedView;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the crash trial on another system, using each member's member list as its view. */
final class AlternativeCrashes implements CrashTrial.Subject {
  private interface Starter {
    ObservedMember start(int port, int seed) throws IOException;
  }

  private static final Pattern SERF_EVENT = Pattern.compile("EventMember(Join|Failed): (\\d+) ");

  private final Starter starter;
  private final int seed = Ports.free();

  private AlternativeCrashes(Starter starter) {
    this.starter = starter;
  }

  /** Tests a library through its wrapper program in {@code rivals/}, which prints each view. */
  static AlternativeCrashes library(ProcessGroup group, String classPath, String program) {
    return new AlternativeCrashes(
        (port, seed) -> {
          PrintedView view = new PrintedView();
          List<String> command = java("-cp", classPath, Installation.RIVALS + program, port, seed);
          return new ObservedMember(
              group.start("member-" + port, command, view), port, List.of(view));
        });
  }

  /** Tests Serf agents, reading their views from their logs. */
  static AlternativeCrashes serf(ProcessGroup group, String program) {
    return new AlternativeCrashes(
        (port, seed) -> {
          Set<Integer> alive = ConcurrentHashMap.newKeySet();
          List<String> command =
              command(
                  List.of(program, "agent", "-node=" + port, "-bind=127.0.0.1:" + port),
                  List.of("-rpc-addr=127.0.0.1:" + Ports.free(), "-join=127.0.0.1:" + seed));
          ChildProcess process = group.start("member-" + port, command, line -> apply(line, alive));
          return new ObservedMember(process, port, List.of(() -> Set.copyOf(alive)));
        });
  }

  private static boolean apply(String line, Set<Integer> alive) {
    Matcher event = SERF_EVENT.matcher(line);
    if (!event.find()) {
      return false;
    }
    if (event.group(1).equals("Join")) {
      alive.add(Integer.valueOf(event.group(2)));
    } else {
      alive.remove(Integer.valueOf(event.group(2)));
    }
    return true;
  }

  @Override
  public List<ObservedMember> startSurvivors() throws Exception {
    ObservedMember first = starter.start(seed, seed);
    first.process().await("a cluster of one", () -> first.views().get(0).call().contains(seed));
    return List.of(first, starter.start(Ports.free(), seed), starter.start(Ports.free(), seed));
  }

  @Override
  public List<ObservedMember> startVictims(List<Integer> ports) throws IOException {
    List<ObservedMember> victims = new ArrayList<>();
    for (int port : ports) {
      victims.add(starter.start(port, seed));
    }
    return victims;
  }
}
