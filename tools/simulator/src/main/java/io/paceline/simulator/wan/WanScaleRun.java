package io.paceline.simulator.wan;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.gossip.engine.Command;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.report.Heap;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanStatus;
import java.io.PrintStream;
import java.lang.ref.Reference;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures how per-member cost grows with the number of datacenters. Only {@code dc1} is fully
 * simulated; the others are {@link StandInPool}s. Each exports a ten-instance service with one
 * change per second. Members of {@code dc1} import from {@code dc2}, and the stand-ins import
 * everything.
 *
 * <p>The run also verifies that the stand-ins are realistic: {@code dc2} must receive the same data
 * from the {@code dc3} stand-in as from the fully simulated pool. All other stand-ins are also
 * resized every second.
 */
public final class WanScaleRun {
  private static final int INSTANCES = 10;
  private static final int DATACENTERS_MIN = 3;
  private static final double TOLERANCE = 0.1;
  private static final Site FULL = new Site("dc1", 0);

  private final int nodes;
  private final Simulation simulation;
  private final Federation federation;
  private final List<StandInPool> standIns = new ArrayList<>();
  private int changes;

  /**
   * The results of one run. Traffic is in bytes per second.
   *
   * @param equal whether all members have the imported service, and the stand-in matches the full
   *     pool
   */
  private record Result(
      int datacenters,
      long memberBytes,
      double memberTraffic,
      double fromFull,
      double fromStandIn,
      boolean equal) {
    String row() {
      return String.format(
          Locale.ROOT,
          "| %d | %.1f | %.0f | %.0f | %.0f |",
          datacenters,
          memberBytes / 1e3,
          memberTraffic,
          fromFull,
          fromStandIn);
    }
  }

  /**
   * Runs once with three datacenters and once with the given number, then prints a table.
   *
   * @return true if per-member traffic stayed flat and the stand-in matched the fully simulated
   *     pool
   */
  public static boolean run(
      long seed, int datacenters, int nodes, Duration duration, PrintStream out) {
    out.println(
        "| datacenters | WAN heap of a member, kB | WAN traffic of a member, B/s | from the full"
            + " pool, B/s | from a stand-in, B/s |");
    out.println("|---|---|---|---|---|");
    Result few = new WanScaleRun(seed, DATACENTERS_MIN, nodes).measure(duration);
    out.println(few.row());
    Result many =
        new WanScaleRun(seed, Math.max(DATACENTERS_MIN, datacenters), nodes).measure(duration);
    out.println(many.row());
    boolean equal = few.equal() && many.equal();
    boolean flat = isClose(few.memberTraffic(), many.memberTraffic());
    out.println(
        (equal ? "all views agree" : "views differ")
            + "; a member's traffic "
            + (flat ? "is the same" : "differs"));
    return equal && flat;
  }

  private WanScaleRun(long seed, int datacenters, int nodes) {
    this.nodes = nodes;
    this.simulation = ConvergedStart.cluster(seed, SimulationOptions.lan(), nodes);
    this.federation = new Federation(simulation);
    List<String> all = List.of("*");
    List<String> names = IntStream.rangeClosed(1, datacenters).mapToObj(i -> "dc" + i).toList();
    WanConfig gateway =
        WanConfig.builder().candidate(true).datacenters(names).exports(all).imports(all).build();
    WanConfig plain = WanConfig.builder().imports(List.of("web-dc2")).build();
    for (VirtualNode node : simulation.nodes()) {
      WanMember member = federation.add(FULL, node);
      member.config = node.index() < WanLimits.GATEWAYS ? gateway : plain;
      if (member.config.isCandidate()) {
        node.command(new Command.SetTags(member.tags()));
      }
    }
    WanConfig joining = gateway.toBuilder().join(List.of(federation.members().get(0).host)).build();
    for (int i = 2; i <= datacenters; i++) {
      standIns.add(new StandInPool(federation, new Site("dc" + i, 5 * i), i, nodes, joining));
    }
  }

  private Result measure(Duration duration) {
    List<WanMember> members = federation.members().subList(WanLimits.GATEWAYS, nodes);
    Site standIn = standIns.get(1).site;
    work(2 * INSTANCES);
    long traffic = -traffic(members);
    long fromFull = -receivedFrom(FULL);
    long fromStandIn = -receivedFrom(standIn);
    work(duration.toSeconds());
    traffic += traffic(members);
    fromFull += receivedFrom(FULL);
    fromStandIn += receivedFrom(standIn);
    simulation.run(Duration.ofSeconds(5));

    WanMember observer = standIns.get(0).gateways.get(0);
    List<Integer> ports = federation.registered(FULL).map(ServiceInstance::port).sorted().toList();
    boolean equal =
        isClose((double) fromFull, (double) fromStandIn)
            && Stream.of(FULL, standIn)
                .allMatch(
                    site ->
                        ports(observer, site).equals(ports)
                            && observer.view(site).orElseThrow().members() == nodes)
            && members.stream()
                .allMatch(
                    member ->
                        member.datacenters().size() == standIns.size()
                            && ports(member, observer.site).equals(ports));
    double seconds = (double) duration.toSeconds();
    return new Result(
        standIns.size() + 1,
        heapBytes(members) / members.size(),
        traffic / seconds / members.size(),
        fromFull / seconds,
        fromStandIn / seconds,
        equal);
  }

  private void work(long seconds) {
    for (long second = 0; second < seconds; second++) {
      int owner = ++changes % Math.min(INSTANCES, nodes);
      simulation.nodes().get(owner).command(new Command.Register(instance(FULL, owner)));
      for (StandInPool pool : standIns) {
        pool.register(owner, instance(pool.site, owner));
        if (!pool.equals(standIns.get(1))) {
          pool.resize(nodes - changes % 3);
        }
      }
      simulation.run(Duration.ofSeconds(1));
    }
  }

  private ServiceInstance instance(Site site, int owner) {
    return ServiceInstance.builder("web-" + site.datacenter())
        .node("n" + owner)
        .port(changes % 65_536)
        .build();
  }

  private static List<Integer> ports(WanMember member, Site site) {
    return member.view(site).stream()
        .flatMap(remote -> Federation.instances(remote.catalog()))
        .map(ServiceInstance::port)
        .sorted()
        .toList();
  }

  private static long traffic(List<WanMember> members) {
    return members.stream().mapToLong(member -> member.bytesSent + member.bytesReceived).sum();
  }

  private long receivedFrom(Site site) {
    return standIns.get(0).gateways.stream()
        .flatMap(gateway -> gateway.status().links().stream())
        .filter(link -> link.datacenter().equals(site.datacenter()))
        .mapToLong(WanStatus.Link::bytesReceived)
        .sum();
  }

  /**
   * Measures the heap retained by these members' WAN engines, by releasing the engines and forcing
   * a GC.
   */
  private long heapBytes(List<WanMember> members) {
    long before = Heap.usedBytes();
    members.forEach(WanMember::stop);
    try {
      return before - Heap.usedBytes();
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  private static boolean isClose(double one, double other) {
    return Math.abs(one - other) <= TOLERANCE * Math.max(one, other);
  }

  /**
   * Simulates only the part of a pool that other datacenters see: two gateways running the
   * production WAN engine. Their member list and catalog are generated directly rather than
   * gossiped.
   */
  private static final class StandInPool {
    final Site site;
    final List<WanMember> gateways = new ArrayList<>();

    private final List<Member> members = new ArrayList<>();
    private final SnapshotBuilder catalog = new SnapshotBuilder();

    /** Creates a pool whose addresses are derived from {@code number} (2 to 64). */
    StandInPool(Federation federation, Site site, int number, int size, WanConfig config) {
      this.site = site;
      for (int i = 0; i < size; i++) {
        String host = "10." + (100 + number) + "." + (i >> 8) + "." + (i & 0xff);
        WanMember member =
            new WanMember(
                federation, site, "n" + i, host, () -> federation.simulation.now().toNanos());
        if (i < WanLimits.GATEWAYS) {
          member.config = config;
          gateways.add(member);
          federation.network.attach(member);
        }
        members.add(
            Member.builder(member.name, new InetSocketAddress(host, GossipConfig.DEFAULT_PORT))
                .tags(member.tags())
                .build());
      }
      resize(size);
      gateways.forEach(gateway -> gateway.onCatalog(catalog.snapshot()));
    }

    /** Sets the number of members in the pool. */
    void resize(int size) {
      for (int i = 0; i < gateways.size(); i++) {
        gateways.get(i).onMembers(members.get(i), members.subList(0, size));
      }
    }

    void register(int owner, ServiceInstance instance) {
      Member member = members.get(owner);
      NodeEntry node =
          NodeEntry.builder(member.name(), member.address().getHostString(), site.datacenter())
              .meta(member.tags())
              .build();
      catalog.put(ServiceEntry.of(instance, node));
      gateways.forEach(gateway -> gateway.onCatalog(catalog.snapshot()));
    }
  }
}
