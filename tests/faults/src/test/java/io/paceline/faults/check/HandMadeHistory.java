package io.paceline.faults.check;

import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Fact.Addressed;
import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Fact.Watching;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Notice;
import io.paceline.faults.history.Observer;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.history.Reply;
import io.paceline.faults.history.Reply.Endpoint;
import java.util.List;

/**
 * Builds a test history with times given in whole seconds. Initially, host "owner" has one healthy
 * "web" instance, and the system settles after one second.
 */
final class HandMadeHistory {
  static final Instance WEB = new Instance("web", 80, "owner", "owner");
  static final Endpoint AT_OWNER = new Endpoint("10.0.0.1", 80);
  static final Observer PEER = new Observer("peer", "paris", Observer.Api.DNS);
  static final Observer OWNER = new Observer("owner", "paris", Observer.Api.HTTP);

  static final Reply SHOWN = shown(AT_OWNER);
  static final Reply STALE = Reply.of(List.of(AT_OWNER), true, "");
  static final Reply NEGATIVE = shown();
  static final Reply UNKNOWN = Reply.unknown("");

  private final Recorder recorder = new Recorder();

  HandMadeHistory() {
    add(new Addressed(0, "owner", AT_OWNER.address()));
    add(new Watching(0, PEER, List.of("web")));
    change(0, WEB, Changed.State.HEALTHY);
    add(new Phase(1_000, Phase.Kind.SETTLED));
  }

  static Reply shown(Endpoint... endpoints) {
    return Reply.of(List.of(endpoints), false, "");
  }

  HandMadeHistory add(Fact fact) {
    recorder.add(fact);
    return this;
  }

  HandMadeHistory change(long second, Instance instance, Changed.State state) {
    return add(new Changed(second * 1000, instance, state, Notice.AT_ONCE, "a change"));
  }

  HandMadeHistory outage(long from, long until, String host, Outage.Kind kind) {
    return add(new Outage(from * 1000, until * 1000, host, kind));
  }

  HandMadeHistory healed(long second) {
    return add(new Phase(second * 1000, Phase.Kind.HEALED));
  }

  HandMadeHistory answers(Observer observer, Reply reply, long... seconds) {
    for (long second : seconds) {
      add(new Answered(second * 1000, second * 1000 + 1, observer, "web", reply));
    }
    return this;
  }

  List<Fact> facts() {
    return recorder.history();
  }

  Findings check(Guarantee guarantee) {
    return guarantee.check(new GroundTruth(facts()));
  }

  /** Returns the time of each violation of the guarantee, in seconds. */
  List<Integer> violations(Guarantee guarantee) {
    return check(guarantee).violations().stream()
        .map(violation -> (int) (violation.evidence().atMillis() / 1000))
        .toList();
  }
}
