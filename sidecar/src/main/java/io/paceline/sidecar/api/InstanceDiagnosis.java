package io.paceline.sidecar.api;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.eligibility.Availability;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.dns.internal.records.SrvRecords;
import io.paceline.dns.internal.zone.ServiceAnswers.Outcome;
import io.paceline.http.internal.catalog.InstanceState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The diagnosis of one instance.
 *
 * @param outcome what DNS does with the instance, or null if the catalog does not have it
 * @param hasFailed whether the instance's member has failed. Consul still lists such an instance
 * @param isOnlyAliveHere whether it is this host's, and Consul has this host as critical
 * @param onsets when the instance entered each of its states other than passing. It is empty if
 *     only Consul knows the instance
 * @param nameProblem why programs cannot look up the instance's service
 */
record InstanceDiagnosis(
    ServiceEntry entry,
    InstanceState state,
    @Nullable Outcome outcome,
    boolean hasFailed,
    boolean isOnlyAliveHere,
    Map<InstanceState, Onset> onsets,
    Optional<String> nameProblem) {

  /** Returns when the instance entered its state, or else when its member failed. */
  Optional<Onset> since() {
    return Optional.ofNullable(onsets.get(hasFailed ? InstanceState.LOST : state));
  }

  /** Returns when each of the instance's problems began. */
  Stream<Onset> problemOnsets() {
    return onsets.entrySet().stream()
        .filter(onset -> onset.getKey().isProblem())
        .map(Map.Entry::getValue);
  }

  String member() {
    return MemberNode.hostName(entry.node());
  }

  /** Returns whether DNS returns the instance for the service's name. */
  boolean isAvailable() {
    return outcome == Outcome.RETURNED;
  }

  /** Returns whether some lookup finds the instance, if only by datacenter or over HTTP. */
  private boolean isServing() {
    return isAvailable() || outcome == Outcome.OTHER_DATACENTER || outcome == Outcome.NO_NAME;
  }

  /** Returns whether some lookup finds the instance, and it is not known to be critical. */
  boolean isLive() {
    return isServing() && state != InstanceState.CRITICAL;
  }

  boolean isProblem() {
    return state.isProblem() || outcome == Outcome.TOO_STALE || outcome == Outcome.NO_ADDRESS;
  }

  /** Returns whether the only problems are the host's: a failure, a suspicion or a node check. */
  boolean suffersOnlyFromHost() {
    if (hasFailed) {
      return true;
    }
    return state.isProblem()
        && state != InstanceState.UNPUBLISHED
        && entry.instance().checks().stream()
            .noneMatch(check -> !check.isNodeCheck() && InstanceState.of(check).isProblem());
  }

  /**
   * Returns what is unusual about the instance, apart from its checks.
   *
   * @param cause why the instance's member has failed, if that is known
   */
  List<String> remarks(Optional<String> cause) {
    List<String> remarks = new ArrayList<>();
    if (hasFailed) {
      remarks.add(member() + " failed" + cause.map(text -> ": " + text).orElse(""));
    } else if (entry.isSuspect() || state == InstanceState.SUSPECT) {
      remarks.add(suspicion());
    }
    if (isOnlyAliveHere) {
      remarks.add("Consul has " + member() + " as critical until this agent is fully registered");
    }
    if (entry.instance().drainingUntil().isPresent()) {
      remarks.add("it is draining");
    }
    ofDns().ifPresent(remarks::add);
    return remarks;
  }

  /** An instance in Consul is also demoted if gossip no longer has it, or has it changed. */
  private String suspicion() {
    boolean isUnlikeGossip =
        !onsets.containsKey(InstanceState.SUSPECT)
            && MemberNode.registrant(entry.node()).isPresent();
    return isUnlikeGossip
        ? member() + " no longer announces it as Consul lists it"
        : member() + " is suspected to have failed";
  }

  private Optional<String> ofDns() {
    if (outcome == null) {
      return Optional.of("lookups come from Consul, and this agent has not seen it there")
          .filter(_ -> state == InstanceState.UNPUBLISHED);
    }
    return switch (outcome) {
      case RETURNED -> ofReturned();
      case OTHER_DATACENTER ->
          Optional.of("DNS returns it only for names in its datacenter, " + entry.node().dc());
      case NO_NAME -> nameProblem.map(problem -> "the service's name " + problem);
      case NO_ADDRESS -> Optional.of("it has no address");
      case UNHEALTHY ->
          Optional.of("DNS returns only passing instances (--dns-only-passing)")
              .filter(_ -> InstanceState.ofChecks(entry) == InstanceState.WARNING);
      case OUTRANKED -> Optional.of("callers prefer other instances");
      case TOO_FAR -> Optional.of("DNS prefers instances nearer to this host (--dns-near)");
      case TOO_STALE -> Optional.of("the catalog is more stale than DNS is configured to allow");
    };
  }

  private Optional<String> ofReturned() {
    if (weight() == 0) {
      return Optional.of("its weight is 0, so callers use it only as a last resort");
    }
    return Optional.of("DNS returns it because no instance is better")
        .filter(_ -> Availability.of(entry) != Availability.NORMAL);
  }

  int weight() {
    return SrvRecords.configuredWeight(entry);
  }

  /** Returns the checks that fail and the {@link #remarks}, on one line. */
  String reason(List<CheckReport> checks, Optional<String> cause) {
    List<String> parts = new ArrayList<>();
    checks.stream()
        .filter(check -> InstanceState.of(check) != InstanceState.PASSING)
        .sorted(Comparator.comparing(InstanceState::of))
        .forEach(check -> parts.add(describe(check)));
    parts.addAll(remarks(cause));
    return String.join("; ", parts);
  }

  private static String describe(CheckReport check) {
    String output = output(check).replaceAll("\\s+", " ");
    boolean namesNode = check.isNodeCheck() && !check.isMaintenance();
    return (namesNode ? "node check " : "")
        + check.name()
        + ": "
        + (output.isEmpty() ? "no output" : output);
  }

  /** A maintenance check keeps its reason in its notes. */
  static String output(CheckReport check) {
    return (check.output().isEmpty() ? check.notes() : check.output()).strip();
  }
}
