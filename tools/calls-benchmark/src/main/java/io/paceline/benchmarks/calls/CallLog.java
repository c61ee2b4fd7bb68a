package io.paceline.benchmarks.calls;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The requests that a caller process has logged, in completion order. Thread-safe. */
final class CallLog implements Predicate<String> {
  /**
   * The outcome of a request.
   *
   * @param ports the ports of the instances that were tried, where known
   * @param error the error, or an empty string if the request succeeded
   */
  record Result(String client, List<Integer> ports, String error) {}

  /** One request, with its start time from {@link System#nanoTime}. */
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

  /**
   * Interned results. Interning saves memory because a million requests produce only a few dozen
   * distinct results.
   */
  private final Map<String, Result> results = new HashMap<>();

  private long announced = -1;

  /** Parses a line of the caller's output. */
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

  /** Returns a summary of request counts by client and failure counts by cause. */
  static String summarize(List<Call> calls) {
    StringBuilder text = new StringBuilder();
    calls.stream()
        .collect(groupingBy(call -> call.result().client(), TreeMap::new, counting()))
        .forEach((client, count) -> text.append("  " + count + " requests by " + client + "\n"));
    calls.stream()
        .filter(Call::failed)
        .collect(groupingBy(Call::result, LinkedHashMap::new, counting()))
        .forEach((result, count) -> text.append("  " + count + " failed: " + result + "\n"));
    return text.toString();
  }

  synchronized int size() {
    return calls.size();
  }

  /** Returns the requests logged after the first {@code size} entries. */
  synchronized List<Call> after(int size) {
    return List.copyOf(calls.subList(size, calls.size()));
  }

  /** Returns whether the caller has finished and all of its requests have been logged. */
  synchronized boolean isComplete() {
    return announced == calls.size();
  }
}
