package io.paceline.sidecar.options;

import static java.util.Comparator.comparingInt;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Suggests a replacement for an unknown command, flag or configuration key. A suggestion that is
 * merely spelled alike does more harm than none, so the rules are strict.
 */
public final class SimilarName {
  /**
   * Our equivalents of the commands, flags and keys of Consul and Serf. A name that is not listed
   * is either the same here, or has no equivalent.
   */
  private static final Map<String, List<String>> EQUIVALENTS =
      Map.ofEntries(
          equivalent("advertise-addr", "advertise"),
          equivalent("alt-domain", "dns-domain"),
          equivalent("bind-addr", "bind"),
          equivalent("catalog", "services"),
          equivalent("config-file", "config"),
          equivalent("datacenter", "dc"),
          equivalent("disable", "off"),
          equivalent("dns-port", "dns"),
          equivalent("domain", "dns-domain"),
          equivalent("encrypt", "key-file"),
          equivalent("http-port", "http"),
          equivalent("iface", "bind"),
          equivalent("info", "status"),
          equivalent("keyring", "keys"),
          equivalent("keyring-file", "key-file"),
          equivalent("log-json", "log-format", "json"),
          equivalent("node-name", "node"),
          equivalent("recursor", "dns-recursor"),
          equivalent("recursors", "dns-recursor"),
          equivalent("retry-join", "join"),
          equivalent("role", "tag"),
          equivalent("rpc-addr", "http", "http-addr"),
          equivalent("serf-lan-allowed-cidrs", "allow"),
          equivalent("serf-lan-bind", "bind"),
          equivalent("serf-lan-port", "bind"),
          equivalent("snapshot", "data-dir"),
          equivalent("start-join", "join"),
          equivalent("token", "http-token-file"));

  private SimilarName() {}

  /**
   * Returns the name that the user meant. That is the equivalent of a name from Consul or Serf, or
   * else the shortest name that consists mostly of the typed words ({@code file_key} for {@code
   * key-file}), or else the shortest name that is one typo away.
   */
  public static Optional<String> find(String typed, Collection<String> names) {
    List<String> words = words(typed);
    List<String> equivalents = EQUIVALENTS.getOrDefault(String.join("-", words), List.of());
    List<String> byLength = names.stream().sorted().sorted(comparingInt(String::length)).toList();
    return Stream.<Predicate<List<String>>>of(
            name -> equivalents.contains(String.join("-", name)),
            name -> name.containsAll(words) && 2 * words.size() > name.size(),
            name -> isTypo(String.join("", words), String.join("", name)))
        .flatMap(rule -> byLength.stream().filter(name -> rule.test(words(name))))
        .findFirst();
  }

  private static Map.Entry<String, List<String>> equivalent(String theirs, String... ours) {
    return Map.entry(theirs, List.of(ours));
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
