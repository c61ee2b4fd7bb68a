package io.paceline.benchmarks.spread;

import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterConfig;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.ClusterMessageHandler;
import io.scalecube.cluster.membership.MembershipEvent;
import io.scalecube.transport.netty.tcp.TcpTransportFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * ScaleCube: a change is a metadata update, seen when a peer has the event and the new value. A
 * failure is seen when a peer gets the removal event.
 */
public final class ScaleCubeTrial implements SystemUnderTest {
  private record Wanted(String change, String victim, ArrivalTimes seen) {}

  private final List<Cluster> clusters = new ArrayList<>();
  private volatile Wanted wanted = new Wanted("", "", new ArrivalTimes(0));

  private ScaleCubeTrial() {}

  /** Runs the trial or, given {@code victim NUMBER SEED}, the member that will be killed. */
  public static void main(String[] args) throws Exception {
    if (args[0].equals("victim")) {
      start("victim-" + args[1], args[2], event -> {});
      Thread.currentThread().join();
    } else {
      SpreadTrial.run(new ScaleCubeTrial(), args);
    }
  }

  private interface Listener {
    void onEvent(MembershipEvent event);
  }

  private static Cluster start(String name, String seed, Listener listener) {
    return new ClusterImpl(ClusterConfig.defaultLanConfig())
        .config(c -> c.memberAlias(name).metadata(name).externalHost("127.0.0.1"))
        .transportFactory(TcpTransportFactory::new)
        .membership(m -> seed.isEmpty() ? m : m.seedMembers(seed))
        .handler(
            cluster ->
                new ClusterMessageHandler() {
                  @Override
                  public void onMembershipEvent(MembershipEvent event) {
                    listener.onEvent(event);
                  }
                })
        .startAwait();
  }

  private String seed() {
    return clusters.get(0).address();
  }

  @Override
  public void start(int members) throws InterruptedException {
    for (int i = 0; i < members; i++) {
      int member = i;
      clusters.add(start("n" + i, i == 0 ? "" : seed(), event -> onEvent(member, event)));
    }
    awaitMembers(members);
  }

  private void awaitMembers(int members) throws InterruptedException {
    while (clusters.stream().anyMatch(cluster -> cluster.members().size() < members)) {
      TimeUnit.MILLISECONDS.sleep(100);
    }
  }

  private void onEvent(int member, MembershipEvent event) {
    Wanted now = wanted;
    boolean changed =
        event.isUpdated()
            && clusters.get(member).metadata(event.member()).orElse("").equals(now.change);
    boolean removed = event.isRemoved() && event.member().alias().equals(now.victim);
    if (changed || removed) {
      now.seen.seenBy(member);
    }
  }

  @Override
  public void change(int number, int origin, ArrivalTimes seen) {
    String change = "change-" + number;
    wanted = new Wanted(change, "", seen);
    seen.begin();
    clusters.get(origin).updateMetadata(change).subscribe();
    seen.seenBy(origin); // a member gets no event for its own change
  }

  @Override
  public Process startVictim(int number) throws Exception {
    Process victim = JavaProcess.start(ScaleCubeTrial.class, "victim", "" + number, seed());
    awaitMembers(clusters.size() + 1);
    return victim;
  }

  @Override
  public void watchForRemoval(int number, ArrivalTimes removed) {
    wanted = new Wanted("", "victim-" + number, removed);
  }
}
