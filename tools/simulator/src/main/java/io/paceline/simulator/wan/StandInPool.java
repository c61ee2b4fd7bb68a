package io.paceline.simulator.wan;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.wan.WanConfig;
import io.paceline.gossip.wan.limits.WanLimits;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * A pool as other datacenters see it: two gateways with the production WAN engine. Their member
 * list and catalog are computed instead of gossiped.
 */
final class StandInPool {
  final Site site;
  final List<WanMember> gateways = new ArrayList<>();

  private final List<Member> members = new ArrayList<>();
  private final SnapshotBuilder catalog = new SnapshotBuilder();

  /** The number, from 2 to 64, determines the addresses. */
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

  /** Only this many of the members are in the pool from now on. */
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
