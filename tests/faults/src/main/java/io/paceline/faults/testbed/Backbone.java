package io.paceline.faults.testbed;

import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.history.Recorder.OpenOutage;
import java.io.IOException;
import java.util.List;

/**
 * The WAN link between the datacenters. Every fault injected through this class is recorded as an
 * outage. Thread-safe.
 */
public final class Backbone {
  private final List<Lan> lans;
  private final Recorder recorder;

  Backbone(List<Lan> lans, Recorder recorder) {
    this.lans = lans;
    this.recorder = recorder;
  }

  /** Drops all packets between the datacenters. */
  public void partition(Machine.Step meanwhile) throws IOException {
    during(
        Outage.Kind.PARTITIONED,
        () -> {
          isolate("add");
          meanwhile.run();
          isolate("delete");
        });
  }

  /** Records a link outage of the given kind for as long as the step runs. */
  public void during(Outage.Kind kind, Machine.Step step) throws IOException {
    OpenOutage outage = recorder.begin(Outage.WAN, kind);
    try {
      step.run();
    } finally {
      outage.end();
    }
  }

  private void isolate(String verb) throws IOException {
    for (Lan lan : lans) {
      lan.isolate(verb);
    }
  }
}
