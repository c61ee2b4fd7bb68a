package io.paceline.faults.check;

import static io.paceline.faults.check.GroundTruth.NEVER;
import static io.paceline.faults.check.GroundTruth.NEW_PROCESS;

import io.paceline.faults.history.Fact.Addressed;
import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Notice;
import io.paceline.faults.history.Observer;
import io.paceline.faults.history.Reply;
import io.paceline.faults.history.Reply.Endpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks guarantee 2: once the applicable bound has expired, a current answer contains no dead
 * instances. An instance counts as dead if it is failed, deregistered or draining, if its owner is
 * down, or if its address is outdated. The Consul catalog is checked too. For that catalog and the
 * members that answer from it, the bound restarts after each Consul outage.
 */
final class NoDeadInstance implements Guarantee {
  private static final String OWNER_ENDED = "its owner ended";

  /** The outages in which an owner can tell neither its peers nor Consul of a change. */
  private static final Set<Outage.Kind> SILENT = Set.of(Outage.Kind.DOWN, Outage.Kind.PARTITIONED);

  private static final Set<Outage.Kind> PARTITIONED = Set.of(Outage.Kind.PARTITIONED);

  private record Key(Observer observer, String service) {}

  @Override
  public String name() {
    return "no dead instance";
  }

  @Override
  public Findings check(GroundTruth truth) {
    AnswerTally tally = new AnswerTally(truth);
    Map<Key, Map<Endpoint, List<Span>>> bans = new HashMap<>();
    tally
        .answers()
        .filter(answer -> isAuthoritative(answer.reply()))
        .forEach(
            answer -> {
              Key key = new Key(answer.observer(), answer.service());
              if (!hasOnlyDraining(truth, answer)) {
                judge(answer, bans.computeIfAbsent(key, k -> bans(truth, k)), tally);
              }
            });
    return tally.findings();
  }

  private static boolean isAuthoritative(Reply reply) {
    return reply.kind() == Reply.Kind.CURRENT || reply.kind() == Reply.Kind.NEGATIVE;
  }

  /**
   * Returns whether the answer contains only draining instances. A draining instance may be
   * returned as a last resort.
   */
  private static boolean hasOnlyDraining(GroundTruth truth, Answered answer) {
    List<Endpoint> shown = answer.reply().endpoints();
    return !shown.isEmpty()
        && shown.stream().allMatch(endpoint -> isDraining(truth, answer, endpoint));
  }

  private static boolean isDraining(GroundTruth truth, Answered answer, Endpoint endpoint) {
    return truth.instances(answer.service()).stream()
        .filter(instance -> instance.port() == endpoint.port())
        .flatMap(instance -> truth.spans(instance, Changed.State.DRAINING).stream())
        .anyMatch(draining -> draining.covers(answer));
  }

  private static void judge(Answered answer, Map<Endpoint, List<Span>> bans, AnswerTally tally) {
    if (bans.values().stream().flatMap(List::stream).anyMatch(ban -> ban.covers(answer))) {
      tally.count(answer);
    }
    for (Endpoint endpoint : answer.reply().endpoints()) {
      List<Span> spans = bans.get(endpoint);
      if (spans == null) {
        tally.reject(answer, endpoint + " never existed");
        continue;
      }
      spans.stream()
          .filter(ban -> ban.covers(answer))
          .findFirst()
          .ifPresent(
              ban -> tally.reject(answer, endpoint + " is dead: " + ban.reason(), ban.instance()));
    }
  }

  /** Returns the periods in which each of the service's endpoints must not be returned. */
  private static Map<Endpoint, List<Span>> bans(GroundTruth truth, Key key) {
    Map<Endpoint, List<Span>> bans = new LinkedHashMap<>();
    for (Instance instance : truth.instances(key.service())) {
      Deadlines deadlines = new Deadlines(truth, instance, key.observer());
      List<Span> atAnyAddress = deadlines.ofDeaths();
      List<Addressed> addresses = truth.addresses(instance.host());
      for (int i = 0; i < addresses.size(); i++) {
        List<Span> spans = new ArrayList<>(atAnyAddress);
        if (i + 1 < addresses.size()) {
          spans.add(deadlines.ofMove(addresses.get(i + 1)));
        }
        bans.put(new Endpoint(addresses.get(i).address(), instance.port()), spans);
      }
    }
    return bans;
  }

  /** The deadlines by which a host must know that an instance is dead. */
  private record Deadlines(GroundTruth truth, Instance instance, Observer observer) {
    List<Span> ofDeaths() {
      List<Span> spans = new ArrayList<>();
      List<Changed> changes = truth.changes(instance);
      for (int i = 0; i < changes.size(); i++) {
        Changed change = changes.get(i);
        if (change.state() == Changed.State.DEAD || change.state() == Changed.State.DRAINING) {
          long untilMillis = i + 1 < changes.size() ? changes.get(i + 1).atMillis() : NEVER;
          spans.add(ban(change.atMillis(), change.notice(), untilMillis, change.cause()));
        }
      }
      for (Outage outage : truth.outages(instance.owner())) {
        if (outage.kind() == Outage.Kind.DOWN) {
          boolean isAnnounced = truth.restartAround(outage).isPresent();
          long graceMillis = isAnnounced ? Bounds.RESTART_GRACE_MILLIS : 0;
          Notice notice = Notice.after(graceMillis);
          spans.add(ban(outage.atMillis(), notice, outage.untilMillis(), OWNER_ENDED));
        }
      }
      return spans;
    }

    /**
     * Returns the time by which the owner's Consul session must have expired, or 0 if the session
     * is irrelevant. The session only matters if the owner goes down or is cut off before its
     * deadline for reporting the dead instance. The countdown restarts after a Consul outage,
     * because a new leader resets all session TTLs.
     */
    private long sessionEnd(long deadMillis, long reportedMillis) {
      return truth.outages(instance.owner()).stream()
          .filter(down -> SILENT.contains(down.kind()) && needsSessionEnd(down))
          .filter(down -> down.atMillis() <= reportedMillis && deadMillis < down.untilMillis())
          .mapToLong(
              down ->
                  truth.deadline(
                      down.atMillis(),
                      Bounds.SESSION_END_MILLIS,
                      outage -> delays(outage, Notice.AT_ONCE, OWNER_ENDED),
                      observer.host(),
                      Outage.CONSUL))
          .max()
          .orElse(0);
    }

    /**
     * Returns whether the observer can only learn of the failure through session expiry. This
     * happens when a member loses most of its peers, because it then does not report their failures
     * to Consul. It affects the Consul catalog itself, and any member that reads from Consul.
     */
    private boolean needsSessionEnd(Outage death) {
      return reliesOnConsul()
          && truth.peers(death.host()).stream()
              .anyMatch(peer -> truth.losesMostPeers(peer, death.atMillis()));
    }

    /** Returns whether the observer learns of the instance only through Consul. */
    private boolean reliesOnConsul() {
      String host = observer.host();
      return host.equals(Outage.CONSUL)
          || (truth.readsConsul(host) && !host.equals(instance.owner()));
    }

    Span ofMove(Addressed next) {
      return ban(next.atMillis(), Notice.after(Bounds.NEW_ADDRESS_MILLIS), NEVER, "its host moved");
    }

    private Span ban(long deadMillis, Notice notice, long untilMillis, String cause) {
      long reportedMillis = reported(deadMillis, notice, cause);
      long patientMillis =
          Math.max(endOfLateness(deadMillis, reportedMillis), endOfGrace(reportedMillis));
      long lateMillis = patientMillis - notice.millis();
      if (lateMillis > deadMillis) {
        reportedMillis = Math.max(reportedMillis, reported(lateMillis, notice, cause));
      }
      long deadlineMillis =
          Math.max(reportedMillis, isOwner() ? 0 : sessionEnd(deadMillis, reportedMillis));
      String reason =
          "%s at %s, and the bound expired at %s"
              .formatted(cause, Timeline.time(deadMillis), Timeline.time(deadlineMillis));
      return new Span(deadlineMillis, untilMillis, instance, reason);
    }

    private boolean isOwner() {
      return observer.host().equals(instance.owner());
    }

    private long reported(long deadMillis, Notice notice, String cause) {
      String host = observer.host();
      long boundMillis = notice.millis() + (isOwner() ? Bounds.OWNER_MILLIS : Bounds.SPREAD_MILLIS);
      Predicate<Outage> delays = outage -> delays(outage, notice, cause);
      String[] hosts = {host, instance.owner(), reliesOnConsul() ? Outage.CONSUL : host};
      return Math.min(
          truth.deadline(deadMillis, boundMillis, delays.or(this::cutsOff), hosts),
          truth.deadline(deadMillis, notice.millis() + Bounds.CUT_OFF_MILLIS, delays, hosts));
    }

    /**
     * Returns until when rule M5 keeps the observer from noticing that the owner is silent, or 0 if
     * the owner can tell it of the change. A new process relies on what its peers have noticed.
     */
    private long endOfLateness(long fromMillis, long untilMillis) {
      String host = observer.host();
      if (isOwner()
          || !(truth.hasOutage(instance.owner(), SILENT, fromMillis, untilMillis)
              || truth.hasOutage(host, PARTITIONED, fromMillis, untilMillis))) {
        return 0;
      }
      String[] detectors =
          truth.hasOutage(host, NEW_PROCESS, fromMillis, untilMillis)
              ? truth.peers(host).toArray(String[]::new)
              : new String[] {host};
      return truth.outages(detectors).stream()
          .filter(outage -> outage.atMillis() <= untilMillis)
          .mapToLong(GroundTruth::endOfLateness)
          .max()
          .orElse(0);
    }

    /**
     * Returns until when rule S4 keeps the observer from probing the owner, or 0 if it does not.
     * The whole grace period runs if a partition hides that the owner has returned.
     */
    private long endOfGrace(long untilMillis) {
      return truth.outages(instance.owner()).stream()
          .filter(outage -> outage.kind() == Outage.Kind.RESTARTING)
          .filter(restart -> restart.atMillis() <= untilMillis)
          .filter(restart -> isSeparatedFromOwner(restart.untilMillis()))
          .mapToLong(restart -> restart.atMillis() + Bounds.RESTART_GRACE_MILLIS)
          .max()
          .orElse(0);
    }

    private boolean isSeparatedFromOwner(long millis) {
      return !isOwner()
          && (truth.hasOutage(instance.owner(), PARTITIONED, millis, millis)
              || truth.hasOutage(observer.host(), PARTITIONED, millis, millis));
    }

    /**
     * Returns whether the outage leaves the observer to find out by itself that the owner is
     * unreachable. That takes longer if its suspicions wait for confirmations, which they do from
     * three peers on. Partitions of the others can leave it as alone as one of its own.
     */
    private boolean cutsOff(Outage outage) {
      return outage.kind() == Outage.Kind.PARTITIONED
          && !isOwner()
          && (outage.host().equals(observer.host()) || isLeftAloneBy(outage))
          && !reliesOnConsul()
          && truth.peers(observer.host()).size() > 2;
    }

    private boolean isLeftAloneBy(Outage outage) {
      long millis = outage.atMillis();
      return truth.peers(observer.host()).stream()
          .allMatch(peer -> truth.hasOutage(peer, PARTITIONED, millis, millis));
    }

    private boolean delays(Outage outage, Notice notice, String cause) {
      return switch (outage.kind()) {
        case PAUSED, STARVED, LOSSY -> true;
        case DOWN, STARTING -> notice.needsProbe() && outage.host().equals(instance.owner());
        case RESTARTING -> !cause.equals(OWNER_ENDED) && outage.host().equals(instance.owner());
        case UNREACHABLE -> outage.host().equals(Outage.CONSUL);
        case PARTITIONED, OVERFULL -> false;
      };
    }
  }
}
