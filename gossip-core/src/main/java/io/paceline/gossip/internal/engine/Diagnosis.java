package io.paceline.gossip.internal.engine;

import io.paceline.catalog.Transport;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.swim.SwimProtocol;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Explains why this member is loading, alone or unreachable. Failed lookups, extended DNS errors,
 * HTTP errors and {@code paceline status} all take their text from here.
 *
 * <p>An extended DNS error has room for only 150 bytes, so each text begins with the cause and the
 * remedy. Anonymous clients can read it, so it must not contain a secret. Confined to the engine's
 * thread.
 */
public final class Diagnosis {
  /** A firewall usually affects all peers, so a few names are enough. */
  private static final int MAX_EXAMPLES = 3;

  private final SwimProtocol swim;
  private final SeedJoiner seeds;

  Diagnosis(SwimProtocol swim, SeedJoiner seeds) {
    this.swim = swim;
    this.seeds = seeds;
  }

  /** Explains why the member is still looking for its cluster. */
  String whySearching() {
    return Stream.concat(
            Stream.of("this member has not joined its cluster yet"), seeds.failures().stream())
        .collect(Collectors.joining("; "));
  }

  /** Explains why the member has found its cluster, but does not have the catalog yet. */
  String whyLoading() {
    return whyCutOff()
        .or(() -> firewalls().stream().findFirst())
        .orElse("loading the catalog from peers");
  }

  /** Explains why services may be running that this member cannot learn of, if it knows. */
  Optional<String> whyCutOff() {
    return whyAlone().or(swim::addressProblem);
  }

  /** Returns the problems that an operator has to fix. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    whyAlone().filter(_ -> seeds.isAloneByMistake()).ifPresent(problems::add);
    swim.addressProblem().ifPresent(problems::add);
    problems.addAll(firewalls());
    return problems;
  }

  private Optional<String> whyAlone() {
    return seeds.whyAlone().map(cause -> "this member is alone: " + cause);
  }

  private List<String> firewalls() {
    List<String> found = new ArrayList<>();
    for (Transport transport : Transport.values()) {
      List<String> peers = swim.blockedPeers(transport);
      if (!peers.isEmpty()) {
        found.add(
            "%s does not get through between this member and %s; check the firewalls for the gossip port, and %s"
                .formatted(transport, examples(peers), advertiseHint(swim.local().address().ip())));
      }
    }
    return found;
  }

  /** To the member itself, an address in the wrong network looks just like a firewall. */
  public static String advertiseHint(InetAddress advertised) {
    return "set 'advertise' if other hosts cannot reach this one at " + DisplayText.of(advertised);
  }

  private static String examples(List<String> names) {
    List<String> first = names.stream().limit(MAX_EXAMPLES).map(DisplayText::excerpt).toList();
    int more = names.size() - first.size();
    return String.join(", ", first) + (more == 0 ? "" : " and " + more + " more");
  }
}
