package io.paceline.sidecar.options;

import static java.util.Comparator.comparingInt;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Suggests corrections for mistyped flags and configuration keys. */
public final class SimilarName {
  private SimilarName() {}

  /**
   * Returns the shortest name that contains all the typed words. For example, {@code file_key}
   * matches {@code key-file}. If there is no such name, returns the shortest name that is one typo
   * away.
   */
  public static Optional<String> find(String typed, Collection<String> names) {
    List<String> words = words(typed);
    List<String> byLength = names.stream().sorted().sorted(comparingInt(String::length)).toList();
    String letters = String.join("", words);
    return Stream.concat(
            byLength.stream().filter(name -> !words.isEmpty() && words(name).containsAll(words)),
            byLength.stream().filter(name -> isTypo(letters, String.join("", words(name)))))
        .findFirst();
  }

  /** Returns the error message for an unknown key in a file, with a suggestion if there is one. */
  public static String unknownKey(String key, Collection<String> keys) {
    String hint = find(key, keys).map(name -> "; did you mean \"" + name + "\"?").orElse("");
    return "unknown key \"" + key + '"' + hint;
  }

  /**
   * Splits a name into words, so that Consul's {@code dns_config.max_stale} matches {@code
   * dns-max-stale}.
   */
  private static List<String> words(String name) {
    return Stream.of(name.toLowerCase(Locale.ROOT).split("_config\\.|[-_.]"))
        .filter(word -> !word.isEmpty())
        .toList();
  }

  /**
   * Returns whether the strings differ by at most one insertion, deletion, substitution or adjacent
   * transposition.
   */
  private static boolean isTypo(String a, String b) {
    int start = 0;
    int endA = a.length();
    int endB = b.length();
    while (start < endA && start < endB && a.charAt(start) == b.charAt(start)) {
      start++;
    }
    while (start < endA && start < endB && a.charAt(endA - 1) == b.charAt(endB - 1)) {
      endA--;
      endB--;
    }
    String restA = a.substring(start, endA);
    String restB = b.substring(start, endB);
    return (restA.length() <= 1 && restB.length() <= 1)
        || (restA.length() == 2 && restA.contentEquals(new StringBuilder(restB).reverse()));
  }
}
