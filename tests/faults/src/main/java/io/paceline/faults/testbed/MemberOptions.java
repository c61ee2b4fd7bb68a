package io.paceline.faults.testbed;

import static io.paceline.faults.testbed.Testbed.BERLIN;
import static io.paceline.faults.testbed.Testbed.PARIS;

import io.paceline.faults.check.Bounds;
import io.paceline.faults.testbed.MemberHost.Role;
import io.paceline.testing.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Builds the members' startup options. Embedded members receive the same options as agents, but
 * through environment variables. The options are rebuilt on every start because addresses can
 * change.
 */
record MemberOptions(Set<Mode> modes, ConsulCluster consul, Path directory) {
  private static final int GOSSIP_PORT = 7946;

  List<String> ofMember(GossipPool pool, Role role, Machine machine) throws IOException {
    List<String> options = ofPool(pool, machine);
    boolean isContainer =
        modes.contains(Mode.CONTAINER) && pool.datacenter().equals(BERLIN) && role == Role.EMBEDDED;
    if (!isContainer) {
      options.addAll(List.of("--node=" + machine.name(), "--data-dir=" + Machine.DATA));
    }
    options.add("--join=" + String.join(",", seeds(pool, machine)));
    if (modes.contains(Mode.STRICT_DNS)) {
      options.addAll(
          List.of(
              "--dns-allow-stale=false",
              "--dns-only-passing=true",
              "--dns-service-ttl=*=5s",
              "--dns-negative-ttl=5s"));
    }
    if (pool.datacenter().equals(PARIS)) {
      options.addAll(ofConsulClient(role, machine));
    }
    if (role != Role.EMBEDDED) {
      options.addAll(ofAgent(pool, role, machine));
    }
    return options;
  }

  private List<String> ofPool(GossipPool pool, Machine machine) {
    List<String> options = new ArrayList<>();
    // Bind to the network interface, which is named after the machine.
    options.add("--bind=" + machine.name() + ":" + GOSSIP_PORT);
    options.add("--dc=" + pool.datacenter());
    options.add("--dns=127.0.0.1:" + LocalDns.PORT);
    if (modes.contains(Mode.UNENCRYPTED) && pool.datacenter().equals(BERLIN)) {
      options.addAll(
          List.of("--allow-unencrypted=true", "--cluster=shop", "--allow=10.0.0.0/8,fd00::/16"));
    } else {
      options.add("--key-file=" + pool.keyFile());
    }
    return options;
  }

  private List<String> seeds(GossipPool pool, Machine machine) {
    if (modes.contains(Mode.MDNS_SEED) && pool.datacenter().equals(BERLIN)) {
      return List.of("mdns");
    }
    List<String> seeds = new ArrayList<>();
    pool.agents().forEach(agent -> seeds.add(agent.machine().endpoint(GOSSIP_PORT)));
    if (modes.contains(Mode.DEAD_ADDRESSES)) {
      seeds.add(Lan.endpoint(machine.lan().unusedAddress(), GOSSIP_PORT));
    }
    return List.copyOf(seeds);
  }

  private List<String> ofAgent(GossipPool pool, Role role, Machine machine) throws IOException {
    List<String> options = new ArrayList<>();
    if (role == Role.SEED) {
      options.add("--service-dir=" + ServiceFiles.of(machine, directory).folder());
      // Disable the grace period, which defaults to 30 s for an agent that leaves the cluster only
      // on SIGTERM.
      options.add("--restart-grace=0s");
    } else {
      options.add("--restart-grace=" + Bounds.RESTART_GRACE_MILLIS + "ms");
    }
    if (pool.datacenter().equals(BERLIN)) {
      // The seed browses for a service type that the other agent publishes, to verify that those
      // instances aren't imported back.
      options.add("--mdns=" + machine.address());
      options.add(
          role == Role.SEED
              ? "--mdns-browse=_ipp._tcp,_web-berlin._tcp"
              : "--mdns-publish=web-berlin");
    }
    return options;
  }

  private List<String> ofConsulClient(Role role, Machine machine) throws IOException {
    List<String> options = new ArrayList<>(consul.clientOptions());
    Path token = secret(machine, "token", ConsulCluster.MEMBER_TOKEN);
    options.add("--consul-token-file=" + token);
    if (role != Role.EMBEDDED) {
      options.add("--consul-default-token-file=" + token);
    }
    options.add("--consul-max-stale=" + ConsulCluster.MAX_STALE_SECONDS + "s");
    if (modes.contains(Mode.SOURCE_GOSSIP)) {
      options.add("--catalog-source=gossip");
    }
    if (modes.contains(Mode.CONSUL_THEN_GOSSIP)) {
      options.add("--catalog-source=consul-then-gossip");
    }
    if (modes.contains(Mode.CONSUL_CONSISTENT)) {
      options.add("--consul-consistency=consistent");
    }
    if (modes.contains(Mode.CONSUL_READ_ONLY)) {
      options.add("--consul-register=false");
    }
    return options;
  }

  private Path secret(Machine machine, String kind, String content) throws IOException {
    return Secrets.write(directory.resolve(machine.name() + "." + kind), content);
  }
}
