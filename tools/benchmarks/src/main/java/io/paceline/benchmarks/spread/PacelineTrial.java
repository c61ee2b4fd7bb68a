package io.paceline.benchmarks.spread;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.embedded.DefaultGossipNode;
import io.paceline.gossip.embedded.GossipConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Paceline: a change is a registration, seen when a member's lookup returns it. A failure is seen
 * when the lookup no longer returns the victim's service.
 */
public final class PacelineTrial implements SystemUnderTest {
  private static final String SERVICE = "web";
  private static final String VICTIM = "victim-";

  /** A condition to wait for at each member, and the times at which it became true. */
  private record Wanted(IntPredicate shown, ArrivalTimes seen) {}

  private final List<GossipNode> nodes = new ArrayList<>();
  private final ExecutorService executor = Executors.newSingleThreadExecutor();
  private volatile Wanted wanted = new Wanted(member -> false, new ArrivalTimes(0));

  private PacelineTrial() {}

  /** Runs the trial or, given {@code victim NUMBER SEED}, the member that will be killed. */
  public static void main(String[] args) throws Exception {
    if (args[0].equals("victim")) {
      beVictim(VICTIM + args[1], args[2]);
    } else {
      SpreadTrial.run(new PacelineTrial(), args);
    }
  }

  private static void beVictim(String name, String seed) throws Exception {
    GossipNode node =
        DefaultGossipNode.start(GossipConfig.lan(name).bind("127.0.0.1", 0).join(seed).build());
    node.registry().register(instance(name)).join();
    Thread.currentThread().join();
  }

  private static ServiceInstance instance(String id) {
    return ServiceInstance.builder(SERVICE).id(id).port(80).build();
  }

  private String seed() {
    return "127.0.0.1:" + nodes.get(0).address().getPort();
  }

  @Override
  public void start(int members) throws IOException, InterruptedException {
    for (int i = 0; i < members; i++) {
      GossipConfig.Builder config = GossipConfig.lan("n" + i).bind("127.0.0.1", 0);
      nodes.add(DefaultGossipNode.start((i == 0 ? config : config.join(seed())).build()));
    }
    while (nodes.stream().anyMatch(node -> node.members().size() < members)) {
      TimeUnit.MILLISECONDS.sleep(100);
    }
    for (int i = 0; i < members; i++) {
      int member = i;
      nodes.get(i).catalog().watch(SERVICE, event -> onCatalogChange(member), executor);
    }
  }

  private void onCatalogChange(int member) {
    Wanted now = wanted;
    if (now.shown.test(member)) {
      now.seen.seenBy(member);
    }
  }

  private boolean shows(int member, String id) {
    return nodes.get(member).catalog().lookup(SERVICE).entries().stream()
        .anyMatch(entry -> entry.instance().id().equals(id));
  }

  @Override
  public void change(int number, int origin, ArrivalTimes seen) {
    String id = "w" + number;
    wanted = new Wanted(member -> shows(member, id), seen);
    seen.begin();
    nodes.get(origin).registry().register(instance(id));
  }

  @Override
  public Process startVictim(int number) throws IOException, InterruptedException {
    Process victim = JavaProcess.start(PacelineTrial.class, "victim", "" + number, seed());
    for (int i = 0; i < nodes.size(); i++) {
      while (!shows(i, VICTIM + number)) {
        TimeUnit.MILLISECONDS.sleep(100);
      }
    }
    return victim;
  }

  @Override
  public void watchForRemoval(int number, ArrivalTimes removed) {
    wanted = new Wanted(member -> !shows(member, VICTIM + number), removed);
  }
}
