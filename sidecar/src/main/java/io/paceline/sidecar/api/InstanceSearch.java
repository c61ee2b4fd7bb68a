package io.paceline.sidecar.api;

import io.paceline.catalog.ServiceInstance;
import io.paceline.common.internal.validation.Names;
import io.paceline.http.internal.catalog.PacelineApi;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The query parameters that select among diagnosed instances.
 *
 * @param words lowercase words, all of which an instance must contain
 */
record InstanceSearch(
    Optional<String> member, boolean onlyUnavailable, List<String> words, int max) {
  private static final int MAX_WORDS = 16;
  private static final Pattern SPACES = Pattern.compile("\\s+");

  static InstanceSearch of(HttpCall call) {
    List<String> words =
        SPACES
            .splitAsStream(call.parameter("search").orElse("").strip().toLowerCase(Locale.ROOT))
            .filter(word -> !word.isEmpty())
            .toList();
    if (words.size() > MAX_WORDS) {
      throw new HttpProblem(400, "?search must have at most " + MAX_WORDS + " words");
    }
    return new InstanceSearch(
        call.parameter("member"), call.has("unavailable"), words, PacelineApi.max(call));
  }

  boolean matches(InstanceDiagnosis instance) {
    return member.map(instance.member()::equals).orElse(true)
        && !(onlyUnavailable && instance.isAvailable())
        && (words.isEmpty() || words.stream().allMatch(text(instance)::contains));
  }

  private static String text(InstanceDiagnosis diagnosis) {
    ServiceInstance instance = diagnosis.entry().instance();
    String address = diagnosis.entry().address();
    return String.join(
            "\n",
            instance.service(),
            instance.id(),
            diagnosis.member(),
            diagnosis.entry().node().name(),
            Names.urlHost(address) + ":" + instance.port(),
            diagnosis.state().text(),
            instance.zone().orElse(""),
            instance.tags().toString(),
            instance.meta().toString())
        .toLowerCase(Locale.ROOT);
  }

  /** Returns the first matches: those with an exact name, and then those that need attention. */
  List<InstanceDiagnosis> first(List<InstanceDiagnosis> matches) {
    List<String> whole = List.of(String.join(" ", words));
    return matches.stream()
        .sorted(
            Comparator.comparing((InstanceDiagnosis instance) -> !isNamed(instance, whole))
                .thenComparing(instance -> !isNamed(instance, words))
                .thenComparing(instance -> !instance.isProblem())
                .thenComparing(InstanceDiagnosis::state))
        .limit(max)
        .toList();
  }

  private static boolean isNamed(InstanceDiagnosis diagnosis, List<String> names) {
    ServiceInstance instance = diagnosis.entry().instance();
    return names.stream()
        .anyMatch(
            name ->
                name.equalsIgnoreCase(instance.service()) || name.equalsIgnoreCase(instance.id()));
  }
}
