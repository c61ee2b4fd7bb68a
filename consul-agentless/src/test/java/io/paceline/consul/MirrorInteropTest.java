package io.paceline.consul;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.RegisteredService;
import io.paceline.catalog.snapshot.MirroredInstances;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.MirrorConfig;
import io.paceline.consul.config.ReaperConfig;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.config.ServiceNameStore;
import io.paceline.consul.config.SharedServices;
import io.paceline.consul.gossip.GossipCluster;
import io.paceline.consul.status.ClusterMember;
import io.paceline.consul.status.ConsulException;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Gossip and a real Consul side by side: nodes a and b have access to Consul, c has not; the
 * service {@code legacy} is in Consul only. Gossip and Consul share {@code web} and {@code legacy}.
 */
@Interop
final class MirrorInteropTest {
  private static final SharedServices SHARED = SharedServices.of(List.of("web", "legacy"));
  private static final String LEGACY =
      "{\"Node\":\"ext\",\"Address\":\"10.9.9.9\",\"Service\":{\"ID\":\"l1\",\"Service\":\"legacy\","
          + "\"Port\":70,\"Meta\":{\"k\":\"v\"}},\"Check\":{\"CheckID\":\"up\",\"Name\":\"up\","
          + "\"ServiceID\":\"l1\",\"Status\":\"%s\"}}";

  /** A gossip member with access to Consul and all that a sidecar would start for it. */
  private final class Member implements AutoCloseable {
    final GossipNode node;
    final ConsulServers servers = ConsulServers.of(ConsulConfig.of(consul.address().toString()));
    final AgentlessRegistration registration;
    final ConsulCatalog catalog;
    final CatalogMirror mirror;
    final DeadPeerReaper reaper;

    Member(String name) throws IOException {
      node = member(GossipConfig.local(name).tag(ClusterMember.ACCESS_TAG, "dc1"));
      RegistrationConfig own =
          RegistrationConfig.builder(name, "127.0.0.1")
              .cluster("blue")
              .sessionTtl(Duration.ofSeconds(10))
              .expectedProcesses(1)
              .build();
      registration = AgentlessRegistration.start(servers, own);
      catalog = ConsulCatalog.start(servers, ConsulCatalogConfig.builder().followAll(true).build());
      mirror =
          CatalogMirror.start(
              GossipCluster.of(node),
              registration,
              catalog,
              MirrorConfig.builder("dc1").cluster("blue").shared(SHARED).build());
      ReaperConfig peers = ReaperConfig.builder("dc1").peersOf(own).build();
      reaper = DeadPeerReaper.start(servers, peers, GossipCluster.of(node));
    }

    /** As if killed: no leave, no deregistration. */
    @Override
    public void close() {
      reaper.close();
      mirror.close();
      registration.shutdown();
      catalog.close();
      servers.close();
      node.shutdown();
    }
  }

  private final List<AutoCloseable> running = new ArrayList<>();
  private ConsulServer consul;
  private Member a;
  private Member b;
  private GossipNode c;

  private GossipNode member(GossipConfig.Builder config) throws IOException {
    GossipNode node = GossipNode.start(config.bind("127.0.0.1", 0).build());
    running.add(node::shutdown);
    if (a != null) {
      node.join(List.of("127.0.0.1:" + a.node.address().getPort())).join();
    }
    return node;
  }

  @BeforeEach
  void start() throws Exception {
    consul = ConsulServer.start();
    running.add(consul);
    consul.put(String.format(LEGACY, "passing"), "catalog", "register");
    a = new Member("a");
    b = new Member("b");
    running.add(0, a);
    running.add(0, b);
    a.registration.nodeRegistered().get();
    b.registration.nodeRegistered().get();
    c = member(GossipConfig.local("c"));
    c.catalog().register(ServiceInstance.builder("web").id("w").port(80).build()).get();
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : running) {
      each.close();
    }
  }

  private List<String> inConsul(String service) throws ConsulException {
    List<String> instances = new ArrayList<>();
    for (JsonElement element : LenientJson.array(consul.get("health", "service", service))) {
      var entry = LenientJson.object(element);
      boolean passing =
          LenientJson.array(entry, "Checks").asList().stream()
              .allMatch(
                  check -> LenientJson.text(LenientJson.object(check), "Status").equals("passing"));
      var found = LenientJson.object(entry, "Service");
      String where =
          LenientJson.text(found, "Address") + ":" + LenientJson.number(found, "Port", 0);
      instances.add((passing ? "" : "not passing: ") + where);
    }
    return instances;
  }

  private static List<String> in(ServiceCatalog catalog, String service) {
    return catalog.snapshot().service(service).entries().stream()
        .map(
            entry ->
                (entry.instance().health() == HealthStatus.PASSING ? "" : "not passing: ")
                    + entry.address()
                    + ":"
                    + entry.instance().port())
        .toList();
  }

  @Test
  void each_service_is_seen_once_on_both_sides_and_goes_with_its_owner() throws Exception {
    MergedCatalog merged =
        MergedCatalog.start(
            GossipCluster.of(a.node), a.catalog, SHARED, "blue", ServiceNameStore.NONE);
    running.add(0, merged);
    a.node.catalog().register(ServiceInstance.builder("own").port(1).build()).get();

    awaitTrue(() -> inConsul("web").equals(List.of("127.0.0.1:80")));
    awaitTrue(() -> in(c.catalog(), "legacy").equals(List.of("10.9.9.9:70")));
    awaitTrue(() -> inConsul("own").size() == 1 && in(merged, "own").size() == 1);
    awaitTrue(() -> in(merged, "consul").size() == 1);
    awaitTrue(() -> in(merged, "web").equals(List.of("127.0.0.1:80")));
    assertThat(in(merged, "legacy")).containsExactly("10.9.9.9:70");
    assertThat(c.catalog().snapshot().service("legacy").entries().get(0).instance().meta())
        .containsEntry("k", "v")
        .containsEntry(MirroredInstances.SOURCE_KEY, "consul");

    // no loop: nothing more is written, and nothing is shown twice
    awaitTrue(() -> consul.log().contains("anti-entropy synced")); // the server's own last write
    long settled = consul.raftWrites();
    long later = System.nanoTime() + Duration.ofSeconds(3).toNanos();
    await().until(() -> System.nanoTime() - later > 0);
    assertThat(consul.raftWrites()).isEqualTo(settled);
    assertThat(in(c.catalog(), "legacy")).hasSize(1);
    assertThat(inConsul("legacy")).hasSize(1);

    consul.put(String.format(LEGACY, "critical"), "catalog", "register");
    awaitTrue(() -> in(c.catalog(), "legacy").equals(List.of("not passing: 10.9.9.9:70")));

    c.shutdown();
    awaitTrue(() -> inConsul("web").isEmpty() && in(merged, "web").isEmpty());
  }

  @Test
  void maintenance_of_the_mirroring_member_leaves_the_instances_of_consul_healthy()
      throws Exception {
    awaitTrue(() -> in(c.catalog(), "legacy").equals(List.of("10.9.9.9:70")));
    for (GossipNode carrier : List.of(a.node, b.node)) {
      carrier.catalog().register(ServiceInstance.builder("own").port(1).build()).get();
      carrier
          .catalog()
          .change(
              draft -> {
                draft.beginMaintenance(RegisteredService.NODE, "");
                return null;
              })
          .get();
    }

    awaitTrue(() -> in(c.catalog(), "own").equals(nCopies(2, "not passing: 127.0.0.1:1")));
    assertThat(in(c.catalog(), "legacy")).containsExactly("10.9.9.9:70");
  }

  @Test
  void member_without_access_adds_nothing_to_a_service_that_is_not_shared() throws Exception {
    MergedCatalog merged =
        MergedCatalog.start(
            GossipCluster.of(a.node), a.catalog, SHARED, "blue", ServiceNameStore.NONE);
    running.add(0, merged);
    consul.put(
        "{\"Node\":\"ext\",\"Address\":\"10.9.9.9\","
            + "\"Service\":{\"Service\":\"db\",\"Address\":\"10.9.9.9\",\"Port\":5432}}",
        "catalog",
        "register");
    c.catalog().register(ServiceInstance.builder("db").port(666).build()).get();
    c.catalog().register(ServiceInstance.builder("web").id("later").port(81).build()).get();

    awaitTrue(() -> in(merged, "db").equals(List.of("10.9.9.9:5432")));
    awaitTrue(() -> inConsul("web").size() == 2);
    assertThat(inConsul("db")).containsExactly("10.9.9.9:5432");
    assertThat(in(merged, "db")).containsExactly("10.9.9.9:5432");
    assertThat(in(c.catalog(), "db")).as("nor is it carried to gossip").hasSize(1);
  }

  @Test
  void other_member_takes_over_what_a_dead_one_carried() throws Exception {
    awaitTrue(() -> in(c.catalog(), "legacy").size() == 1 && inConsul("web").size() == 1);
    String carrier = c.catalog().snapshot().service("legacy").entries().get(0).node().name();
    Member dead = carrier.equals("a") ? a : b;
    Member left = carrier.equals("a") ? b : a;
    dead.close();
    awaitTrue(
        () ->
            c.member(carrier).map(m -> m.status() == MemberStatus.FAILED).orElse(false)
                && in(c.catalog(), "legacy").equals(List.of("10.9.9.9:70")));
    assertThat(c.catalog().snapshot().service("legacy").entries().get(0).node().name())
        .isEqualTo(left.node.name());
    // and in Consul, by the survivor, long before the dead one's session ends
    awaitTrue(() -> inConsul("web").contains("127.0.0.1:80"));
    awaitTrue(() -> left.reaper.counts().markedCritical() == 1);
  }

  private interface Condition {
    boolean holds() throws Exception;
  }

  private static void awaitTrue(Condition condition) {
    await().pollInterval(Duration.ofMillis(50)).until(condition::holds);
  }
}
