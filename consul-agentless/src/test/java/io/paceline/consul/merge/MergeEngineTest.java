package io.paceline.consul.merge;

import static io.paceline.consul.read.ReadingProcess.put;
import static io.paceline.consul.read.ReadingProcess.putOfMember;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.registry.local.ManagedRegistry;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.MemorySource;
import io.paceline.consul.FakeMember;
import io.paceline.consul.cluster.Cluster;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.consul.cluster.ClusterMember.Status;
import io.paceline.consul.model.ConsulModel;
import io.paceline.consul.model.VirtualDriver.Link;
import io.paceline.consul.read.ReadingProcess;
import io.paceline.consul.read.ServiceNameStore;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests merging a scripted gossip cluster with a Consul model, in virtual time. */
final class MergeEngineTest {
  private static final Map<String, String> REGISTERS = Map.of(ClusterMember.ACCESS_TAG, "dc1");

  private final ConsulModel consul = new ConsulModel(ConsulModel.newClock(), 3, 1);
  private final ReadingProcess reader = new ReadingProcess(consul);
  private final ScriptedCluster gossip = new ScriptedCluster();
  private final CatalogFront merged;

  MergeEngineTest() {
    put(consul, "db", 80);
    putOfMember(consul, "peer", "api");
    gossip.set("peer", REGISTERS, Status.ALIVE);
    gossip.put("api", 80);
    merged =
        CatalogFront.open(
            MergedSource.start(
                gossip, reader.catalog, SharedServices.NONE, "", ServiceNameStore.NONE));
    reader.pass(1);
  }

  private ServiceView lookUp(String service) {
    merged.lookup(service);
    reader.pass(2);
    return merged.lookup(service);
  }

  @Test
  @Promise("A2")
  void member_that_cannot_find_its_cluster_still_answers_for_consul() {
    gossip.freshness(Cause.UNAVAILABLE.unknown("no seed has responded"));
    merged.retainAll();
    consul.put("catalog/deregister", "{\"Node\":\"ext\"}");

    assertThat(lookUp("db").isAbsent()).isTrue();
    assertThat(merged.ready()).isDone();
    assertThat(merged.snapshot().freshness().isPartial()).as("the lists").isTrue();
    assertThat(lookUp("in-neither").isUnknown()).as("gossip may have it").isTrue();
  }

  @Test
  void member_that_has_stopped_waiting_for_its_cluster_still_lists_consul() {
    gossip.freshness(Cause.UNAVAILABLE.neverComplete(0, "no seed has responded"));
    merged.retainAll();

    assertThat(lookUp("db").entries()).isNotEmpty();
    assertThat(merged.snapshot().freshness())
        .matches(Freshness::isPartial)
        .matches(freshness -> !Cause.wasNeverComplete(freshness));
  }

  @Test
  void service_of_gossip_is_current_while_consul_is_down_even_if_it_was_not_in_use() {
    gossip.put("only-gossip", 80);
    reader.driver.setLink(Link.REFUSED);
    reader.pass(31);

    assertThat(lookUp("only-gossip").freshness().isCurrent()).isTrue();
    assertThat(lookUp("only-gossip").entries()).hasSize(1);
    assertThat(lookUp("in-neither").isUnknown()).as("Consul may have it").isTrue();
  }

  @Test
  void
      member_that_is_partitioned_from_its_peers_marks_their_copies_stale_and_reports_nothing_as_missing() {
    gossip.freshness(Cause.UNAVAILABLE.partial(0, "cut off"));

    assertThat(lookUp("api").freshness().isStale()).isTrue();
    assertThat(lookUp("db").freshness().isCurrent()).as("no member owns it").isTrue();
    consul.put("catalog/deregister", "{Node:ext}");
    assertThat(lookUp("db").freshness().isCurrent()).isFalse();
  }

  @Test
  void copy_follows_the_state_of_its_owner_although_no_catalog_changes() {
    assertThat(lookUp("api").entries()).hasSize(1);

    gossip.set("peer", REGISTERS, Status.LEFT);
    assertThat(lookUp("api").entries()).isEmpty();

    gossip.set("peer", REGISTERS, Status.ALIVE);
    assertThat(lookUp("api").entries()).hasSize(1);
  }

  @Test
  void session_does_not_matter_while_gossip_sees_a_member_that_registers() {
    assertThat(lookUp("api").entries().get(0).instance().health()).isEqualTo(HealthStatus.PASSING);
    assertThat(reader.requests("/session/")).isEmpty();

    gossip.set("peer", Map.of(), Status.ALIVE);
    reader.pass(11);

    assertThat(lookUp("api").entries().get(0).instance().health()).isEqualTo(HealthStatus.CRITICAL);
  }

  @Test
  void member_that_no_longer_uses_consul_still_withdraws_its_copies() {
    assertThat(lookUp("api").entries()).hasSize(1);
    gossip.set("peer", Map.of(), Status.ALIVE);
    gossip.remove("api");

    assertThat(lookUp("api").isAbsent()).isTrue();
  }

  @Test
  @Promise("A2")
  void service_is_stale_from_five_seconds_after_a_change_until_it_is_written() {
    lookUp("api");
    gossip.put("api", 80, "primary");
    reader.pass(4);
    assertThat(merged.lookup("api").freshness().isCurrent()).isTrue();
    reader.pass(2);
    assertThat(merged.lookup("api").freshness().isStale()).isTrue();

    gossip.put("api", 80);
    assertThat(lookUp("api").freshness().isCurrent()).isTrue();
  }

  @Test
  void service_is_not_reported_missing_when_consul_loses_an_instance_that_gossip_still_has() {
    assertThat(lookUp("api").entries()).hasSize(1);

    consul.put("catalog/deregister", "{Node:paceline-peer}");
    reader.within(3, () -> merged.lookup("api").isEmpty());
    assertThat(merged.lookup("api").isUnknown()).isTrue();

    gossip.remove("api");
    assertThat(lookUp("api").isAbsent()).isTrue();
  }

  @Test
  void change_of_one_service_consults_only_the_owners_of_that_service() {
    int amongFew = membersConsultedForOneChange(81);
    for (int i = 0; i < 300; i++) {
      gossip.put("s" + i, 80);
      putOfMember(consul, "peer", "s" + i);
    }

    assertThat(membersConsultedForOneChange(82)).isPositive().isEqualTo(amongFew);
  }

  private int membersConsultedForOneChange(int port) {
    merged.retainAll();
    reader.pass(20);
    gossip.consulted = 0;
    gossip.put("api", port);
    reader.pass(1);
    return gossip.consulted;
  }

  @Test
  void names_are_listed_every_minute_only_while_gossip_has_one_that_consul_lacks() {
    reader.driver.requests.clear();
    reader.pass(600);
    assertThat(reader.requests("/catalog/services")).isEmpty();

    put(consul, "new", 80);
    gossip.put("new", 666);
    gossip.put("only-gossip", 80);
    reader.pass(11);
    assertThat(merged.snapshot().service("new").entries()).as("it is Consul's").isEmpty();

    reader.pass(120);
    assertThat(reader.requests("/catalog/services")).hasSize(3);
  }

  /** A cluster whose instances all belong to the "peer" member. */
  private static final class ScriptedCluster implements Cluster {
    private final NodeEntry host = NodeEntry.builder("peer", "10.0.0.1", "dc1").build();
    private final Map<String, ClusterMember> members = new TreeMap<>();
    private final SnapshotBuilder builder = new SnapshotBuilder();
    private final MemorySource source = new MemorySource();
    private final CatalogFront catalog = CatalogFront.open(source);
    private Consumer<ClusterMember> onChange = member -> {};
    int consulted;

    void set(String name, Map<String, String> tags, Status status) {
      ClusterMember member = new FakeMember(name, tags, status);
      members.put(name, member);
      onChange.accept(member);
    }

    void put(String service, int port, String... tags) {
      builder.putNode(host);
      builder.put(
          ServiceEntry.of(
              ServiceInstance.builder(service)
                  .id(service)
                  .port(port)
                  .tags(tags)
                  .node("peer")
                  .build(),
              host));
      source.publish(builder.snapshot());
    }

    void remove(String service) {
      builder.replace(service, List.of());
      source.publish(builder.snapshot());
    }

    void freshness(Freshness value) {
      builder.freshness(value);
      source.publish(builder.snapshot());
    }

    @Override
    public String localName() {
      return "reader";
    }

    @Override
    public List<ClusterMember> members() {
      return List.copyOf(members.values());
    }

    @Override
    public Optional<ClusterMember> member(String name) {
      consulted++;
      return Optional.ofNullable(members.get(name));
    }

    @Override
    public Subscription listen(Consumer<ClusterMember> listener, Executor executor) {
      onChange = member -> executor.execute(() -> listener.accept(member));
      members.values().forEach(onChange);
      return () -> {};
    }

    @Override
    public CatalogFront catalog() {
      return catalog;
    }

    @Override
    public ManagedRegistry registry() {
      throw new AssertionError("merging registers nothing");
    }
  }
}
