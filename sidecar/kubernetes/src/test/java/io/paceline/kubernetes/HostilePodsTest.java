package io.paceline.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.OriginRegistry;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.gossip.internal.embedded.DefaultGossipNode;
import io.paceline.gossip.internal.embedded.GossipConfig;
import io.paceline.kubernetes.PodReconciler.Outcome;
import io.paceline.testing.Promise;
import io.paceline.testing.Randomized;
import io.paceline.testing.Suite;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests isolation from a hostile namespace that is only allowed to register {@code web*}. The
 * namespace creates, updates and deletes random pods that reuse names from other namespaces, then
 * fills the node with pods. Lookups of other services must be unaffected, and other namespaces must
 * still be able to add pods.
 */
@Randomized
class HostilePodsTest {
  private static final int CHANGES = Suite.rounds(30, 5_000);

  /**
   * Chosen so that appending this namespace to {@code db-my} collides with the {@code db} service
   * in {@code my-shop}.
   */
  private static final String HOSTILE = "shop";

  private static final List<String> OTHER_SERVICES = List.of("db", "db-my-shop", "cache");

  private final long seed = Long.getLong("paceline.seed", System.nanoTime());
  private final SplittableRandom random = new SplittableRandom(seed);
  private final NodePods pods = new NodePods();
  private final DefaultGossipNode node;
  private final PodReconciler reconciler;

  HostilePodsTest(@TempDir Path account) throws IOException {
    Files.createFile(account.resolve("token"));
    Files.createFile(account.resolve("ca.crt"));
    List<String> rules = List.of("default:db", "my-shop:db-my-shop", HOSTILE + ":web*");
    PodsConfig config =
        new PodsConfig("n", URI.create("https://a"), account, rules, Optional.empty());
    node = DefaultGossipNode.start(GossipConfig.local("a").bind("127.0.0.1", 0).build());
    reconciler =
        new PodReconciler(node.registry(), node.catalog(), config::allows, Duration.ofHours(1));
  }

  @AfterEach
  void stop() {
    node.abort();
  }

  @Test
  @Promise("H1")
  void no_pod_changes_an_answer_about_another_service_or_uses_up_its_quota() {
    System.out.println("HostilePodsTest: -Dpaceline.seed=" + seed);
    node.registry().register(ServiceInstance.builder("cache").port(1).build()).join();
    put("default", new TestPod("db-1", "db"));
    put("my-shop", new TestPod("db-1", "db"));
    reconcile();
    List<ServiceEntry> expected = answers();
    assertThat(expected).hasSize(3);

    for (int i = 0; i < CHANGES; i++) {
      TestPod pod = randomPod();
      put(HOSTILE, pod);
      reconcile();
      assertThat(answers()).as("after %s", pod.json()).isEqualTo(expected);
    }
    for (int i = 0; i < NodePods.PODS_MAX; i++) {
      put(HOSTILE, new TestPod("pending-" + i, "web").addresses());
    }
    put("default", new TestPod("db-2", "db"));
    reconcile();

    assertThat(answers()).containsAll(expected).hasSize(4);
  }

  @Test
  @Promise("T4")
  void a_token_that_has_taken_the_id_of_a_pod_leaves_nothing_in_its_instance() {
    put("default", new TestPod("db-1", "db"));
    reconcile();
    ServiceInstance genuine = reconciler.instances().get(0);
    reconciler.remove(instance -> true);
    new OriginRegistry(node.registry(), Origin.Kind.HTTP).register(Origin.unmarked(genuine)).join();
    node.registry().drain(genuine.id(), Duration.ofHours(1)).join();

    reconcile();

    assertThat(node.registry().registrations()).containsExactly(genuine);
  }

  private TestPod randomPod() {
    TestPod pod =
        new TestPod(any("db-1", "db-2", "cache", "p".repeat(253)), anyService())
            .metadata("uid", any("first", "second"))
            .phase(any("Running", "Running", "Running", "Failed"))
            .ready(random.nextBoolean())
            .nodeAddress("192.0.2.1")
            .hostPort(9000, 9000);
    for (int i = random.nextInt(5); i > 0; i--) {
      switch (random.nextInt(8)) {
        case 0 -> pod.annotate("shared", any("true", "true", "yes"));
        case 1 -> pod.annotate("service-" + any("9000", "http", "db-1"), anyService());
        case 2 -> pod.annotate("port", any("9000", "0", "99999999999", ""));
        case 3 -> pod.annotate("address", any("node", "10.6.6.6"));
        case 4 -> pod.annotate("tags", any("db", ",,", "\n", "t".repeat(300), "t,".repeat(3000)));
        case 5 -> pod.annotate("meta-" + any("k8s-namespace", Origin.META), any("default", ""));
        case 6 -> pod.metadata("deletionTimestamp", "2099-01-01T00:00:00Z");
        default -> pod.without("service");
      }
    }
    return pod;
  }

  private String anyService() {
    return any("web", "web", "WEB", "db", "DB", "db-my", "cache", "web,db", "web.db", "*", "");
  }

  private String any(String... values) {
    return values[random.nextInt(values.length)];
  }

  private void put(String namespace, TestPod pod) {
    pods.put(namespace, pod.name, pod.metadata("namespace", namespace).read());
  }

  private void reconcile() {
    Outcome outcome = reconciler.reconcile(pods.services());
    assertThat(outcome.incomplete()).doesNotContainAnyElementsOf(OTHER_SERVICES);
    assertThat(outcome.problems()).allMatch(problem -> problem.pod().namespace().equals(HOSTILE));
  }

  private List<ServiceEntry> answers() {
    return OTHER_SERVICES.stream()
        .flatMap(service -> node.catalog().lookupRegistered(service).entries().stream())
        .toList();
  }
}
