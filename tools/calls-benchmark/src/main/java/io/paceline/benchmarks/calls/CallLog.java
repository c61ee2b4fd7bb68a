package io.paceline.benchmarks.calls;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The calls that a caller has printed, in the order in which they ended. Thread-safe. */
final class CallLog implements Predicate<String> {
  /**
   * How a call ended.
   *
   * @param ports the instances that it was sent to, as far as the client shows them
   * @param error empty if it succeeded
   */
  record Result(String client, List<Integer> ports, String error) {}

  /** One call; its time is that of {@link System#nanoTime}. */
  record Call(long beganNanos, Result result) {
    boolean failed() {
      return !result.error.isEmpty();
    }

    boolean wasSentTo(int port) {
      return result.ports.contains(port);
    }

    boolean endedAt(int port) {
      return result.ports.get(result.ports.size() - 1) == port;
    }
  }

  private final List<Call> calls = new ArrayList<>();

  /** A million calls have a few dozen different results. */
  private final Map<String, Result> results = new HashMap<>();

  private long announced = -1;

  /** Takes a line of the caller's output. */
  @Override
  public synchronized boolean test(String line) {
    String[] words = line.split(" ", 3);
    switch (words[0]) {
      case "call" ->
          calls.add(
              new Call(
                  Long.parseLong(words[1]), results.computeIfAbsent(words[2], CallLog::parse)));
      case "calls" -> announced = Long.parseLong(words[1]);
      default -> {
        return false;
      }
    }
    return true;
  }

  private static Result parse(String text) {
    String[] words = text.split(" ", 3);
    List<Integer> ports = Arrays.stream(words[1].split(",")).map(Integer::valueOf).toList();
    return new Result(words[0], ports, words.length > 2 ? words[2] : "");
  }

  synchronized int size() {
    return calls.size();
  }

  /** The calls that ended after the log had this size. */
  synchronized List<Call> after(int size) {
    return List.copyOf(calls.subList(size, calls.size()));
  }

  /** Whether the caller has ended, and every one of its calls is here. */
  synchronized boolean isComplete() {
    return announced == calls.size();
  }
}
