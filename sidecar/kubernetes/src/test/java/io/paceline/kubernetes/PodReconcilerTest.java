package io.paceline.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.gossip.internal.embedded.DefaultGossipNode;
import io.paceline.gossip.internal.embedded.GossipConfig;
import io.paceline.kubernetes.PodReconciler.Outcome;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodReconcilerTest {
  @TempDir Path account;
  private final TestPod web = new TestPod("web-1", "web");
  private DefaultGossipNode node;
  private ManagedRegistry registry;
  private PodReconciler reconciler;

  @BeforeEach
  void start() throws IOException {
    Files.createFile(account.resolve("token"));
    Files.createFile(account.resolve("ca.crt"));
    node =
        DefaultGossipNode.start(
            GossipConfig.local("a")
                .bind("127.0.0.1", 0)
                .serviceValidator(
                    instance ->
                        Arguments.require(instance.port() != 13, "port", 13, "not be unlucky"))
                .build());
    registry = node.registry();
    reconciler =
        new PodReconciler(
            registry,
            node.catalog(),
            allowing("default:web*", "shop:*")::allows,
            Duration.ofHours(1));
  }

  @AfterEach
  void stop() {
    node.abort();
  }

  private PodsConfig allowing(String... rules) {
    return new PodsConfig("n", URI.create("https://a"), account, List.of(rules), Optional.empty());
  }

  private Outcome reconcile(TestPod... pods) {
    return reconciler.reconcile(Stream.of(pods).flatMap(pod -> pod.read().stream()).toList());
  }

  private List<String> ids() {
    return registry.registrations().stream().map(ServiceInstance::id).toList();
  }

  @Test
  void removes_the_instances_of_missing_pods_and_no_others() {
    Map<String, String> meta = Map.of("k8s-pod-uid", "of-another-cluster");
    registry
        .register(
            ServiceInstance.builder("web").id("pod:default:by-hand").port(80).meta(meta).build())
        .join();
    reconcile(web, new TestPod("web-2", "web"));

    reconcile(web);

    assertThat(ids()).containsExactlyInAnyOrder("pod:default:by-hand", "pod:default:web-1");
  }

  @Test
  void repairs_a_changed_instance_but_keeps_its_drain_and_maintenance() {
    String id = "pod:default:web-1";
    reconcile(web);
    registry.drain(id, Duration.ofHours(1)).join();
    registry
        .change(
            draft -> {
              draft.update(id, old -> old.toBuilder().address("192.0.2.1").build());
              draft.beginMaintenance(id, "");
              return null;
            })
        .join();

    reconcile(web);

    ServiceInstance instance = registry.registrations().get(0);
    assertThat(instance.address()).contains("10.0.0.1");
    assertThat(instance.drainingUntil()).isPresent();
    assertThat(instance.health()).isEqualTo(HealthStatus.CRITICAL);
  }

  @Test
  void a_pod_leaves_when_it_no_longer_names_its_service_although_other_annotations_remain() {
    reconcile(web.annotate("tags", "v2"));

    reconcile(web.without("service"));

    assertThat(ids()).isEmpty();
  }

  @Test
  void the_earlier_description_of_a_pod_with_an_invalid_port_outlasts_a_handover() {
    reconcile(web.annotate("port", "8080"));

    PodService invalid = web.annotate("port", "htp").read().get(0);

    assertThat(invalid.instance(invalid.inheritedFrom(node.catalog())))
        .map(ServiceInstance::port)
        .contains(8080);
  }

  @Test
  void a_new_pod_with_the_same_name_does_not_inherit_the_drain() {
    reconcile(web);
    reconcile(web.metadata("deletionTimestamp", "2099-01-01T00:00:30Z"));
    assertThat(registry.registrations().get(0).drainingUntil()).isPresent();

    reconcile(new TestPod("web-1", "web").metadata("uid", "new"));

    assertThat(registry.registrations().get(0).drainingUntil()).isEmpty();
  }

  @Test
  void maintenance_ends_when_a_pod_is_replaced_or_joins_another_service() {
    for (TestPod next :
        List.of(
            new TestPod("web-1", "web").metadata("uid", "next"), new TestPod("web-1", "web2"))) {
      reconcile(web);
      registry
          .change(
              draft -> {
                draft.beginMaintenance("pod:default:web-1", "");
                return null;
              })
          .join();

      reconcile(next);

      assertThat(registry.registrations().get(0).checks()).noneMatch(CheckReport::isMaintenance);
    }
  }

  @Test
  @Promise("H1")
  void a_namespace_registers_only_the_names_that_it_is_allowed() {
    Outcome outcome =
        reconcile(
            web,
            new TestPod("thief", "billing"),
            new TestPod("owner", "billing").metadata("namespace", "shop"));

    assertThat(ids()).containsExactlyInAnyOrder("pod:default:web-1", "pod:shop:owner");
    assertThat(outcome.problems())
        .singleElement()
        .returns("thief", problem -> problem.pod().name())
        .returns(PodProblem.REFUSED, PodProblem::reason);
    assertThat(outcome.incomplete()).as("nor can it make the name unknown").isEmpty();
  }

  @Test
  void a_gate_opens_only_when_all_services_of_its_pod_are_registered() {
    web.gated().annotate("service-9000", "billing");
    assertThat(reconcile(web).openGates()).isEmpty();

    web.annotate("service-9000", "web-admin");
    assertThat(reconcile(web, new TestPod("ungated", "web")).openGates())
        .extracting(Pod::name)
        .containsExactly("web-1");
  }

  @Test
  void a_copy_from_the_catalog_has_the_same_instances_and_none_that_a_client_has_forged() {
    reconcile(
        web.addresses("fd00::1", "10.0.0.1").nodeAddress("192.0.2.1").annotate("tags", "v2"),
        new TestPod("web-2", "web").ready(false).annotate("meta-path", "/"));
    List<ServiceInstance> original = reconciler.instances();
    registry.register(Origin.unmarked(original.get(0)).toBuilder().id("forged").build()).join();

    List<PodService> copy = PodService.registeredBy(Set.of("a"), "n", node.catalog().snapshot());
    reconcile();
    reconciler.reconcile(copy);

    assertThat(reconciler.instances()).hasSize(2).hasSameElementsAs(original);
  }

  @Test
  void a_rule_names_a_namespace_and_a_service() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> allowing("shop"))
        .withMessageContaining("NAMESPACE:SERVICE");
  }

  @Test
  void a_refused_change_leaves_no_outdated_instance_and_concerns_no_other_pod() {
    TestPod other = new TestPod("other", "web-admin");
    reconcile(web);

    Outcome outcome = reconcile(web.annotate("port", "13").ready(false), other);

    assertThat(ids()).containsExactly("pod:default:other");
    assertThat(outcome.incomplete()).containsExactly("web");
    assertThat(outcome.problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains("unlucky"));
    assertThat(reconcile(web, other)).isEqualTo(outcome);

    assertThat(reconcile(web.without("port"), other).problems()).isEmpty();
    assertThat(ids()).hasSize(2);
  }
}
