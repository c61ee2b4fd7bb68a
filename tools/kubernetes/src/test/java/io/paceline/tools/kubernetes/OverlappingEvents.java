package io.paceline.tools.kubernetes;

import static java.lang.System.currentTimeMillis;

import io.paceline.tools.kubernetes.WebTraffic.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.SoftAssertions;

/**
 * Lets two events overlap, and counts the calls that fail meanwhile through Paceline and through a
 * ClusterIP Service of the same pods. Paceline must not lose more.
 */
record OverlappingEvents(LocalKubernetes cluster, WebTraffic paceline, WebTraffic service) {
  private static final String AGENT_OF_N2 =
      "$(kubectl -n paceline get pods -l app.kubernetes.io/component=agent"
          + " --field-selector spec.nodeName=n2 -o name)";

  /** An event with the scripts that begin it, and that end it or wait for its end. */
  private record Event(String name, String begin, String end) {}

  private static final Event ROLLING_UPDATE =
      new Event(
          "a rolling update",
          "kubectl rollout restart deployment/web; kubectl rollout status deployment/web",
          "true");
  private static final Event UPGRADE =
      new Event(
          "`helm upgrade`",
          "helm upgrade paceline deploy/helm/paceline -n paceline --reset-then-reuse-values"
              + " --set-string agent.podAnnotations.round=$RANDOM$RANDOM",
          "kubectl -n paceline rollout status daemonset/paceline");
  private static final Event DRAIN =
      new Event(
          "a drain",
          "kubectl drain n2 --ignore-daemonsets --pod-selector app=web",
          "kubectl uncordon n2; kubectl rollout status deployment/web");
  private static final Event NO_AGENT =
      new Event(
          "an agent that cannot start",
          "kubectl -n paceline set image " + AGENT_OF_N2 + " paceline=missing:1",
          "kubectl -n paceline delete "
              + AGENT_OF_N2
              + "; kubectl -n paceline rollout status daemonset/paceline");

  /** Returns a row of the table for each pair: all pairs, or only the most common one. */
  List<String> compare(boolean all, SoftAssertions softly) {
    List<Event> events =
        all ? List.of(UPGRADE, ROLLING_UPDATE, NO_AGENT, DRAIN) : List.of(UPGRADE, ROLLING_UPDATE);
    List<String> rows = new ArrayList<>();
    for (int i = 0; i < events.size(); i++) {
      for (Event second : events.subList(i + 1, events.size())) {
        rows.add(compare(events.get(i), second, softly));
      }
    }
    return rows;
  }

  private String compare(Event first, Event second, SoftAssertions softly) {
    long fromMillis = currentTimeMillis();
    CompletableFuture<String> begun =
        CompletableFuture.supplyAsync(() -> cluster.shell(first.begin));
    cluster.shell(second.begin);
    begun.join();
    cluster.shell(first.end);
    cluster.shell(second.end);
    long toMillis = currentTimeMillis();

    String pair = first.name + " and " + second.name;
    List<Sample> calls = paceline.between(fromMillis, toMillis);
    List<Sample> lost = calls.stream().filter(Sample::callFailed).toList();
    long lostByService =
        service.between(fromMillis, toMillis).stream().filter(Sample::callFailed).count();
    softly.assertThat(lost).as(pair).hasSizeLessThanOrEqualTo((int) lostByService);
    String row =
        "| %s | pod | %d of %d calls failed; through a Service %d |"
            .formatted(pair, lost.size(), calls.size(), lostByService);
    System.out.println(row);
    return row;
  }
}
