package io.paceline.dns.internal.mdns;

import static io.paceline.dns.internal.mdns.ImportCandidatesTest.seen;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.OriginRegistry;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the importer with a real node's registry. */
class ImporterTest {
  private static final DiscoveredInstance A = seen("a", "h");
  private static final DiscoveredInstance B = seen("b", "h");

  private final DefaultGossipNode node =
      DefaultGossipNode.start(GossipConfig.lan("n1").bind("127.0.0.1", 0).build());

  ImporterTest() throws IOException {}

  @AfterEach
  void close() {
    node.abort();
  }

  private Importer importer() {
    return new Importer("n1", node.catalog(), node.registry());
  }

  private static void reconcileUntil(
      Importer importer, long now, Browser.Scan scan, ThrowingRunnable assertion) {
    Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(5))
        .untilAsserted(
            () -> {
              importer.reconcile(now, scan);
              assertion.run();
            });
  }

  private static Browser.Scan scan(boolean complete, DiscoveredInstance... instances) {
    return new Browser.Scan(List.of(instances), complete, List.of());
  }

  private List<String> registered() {
    return node.registry().registrations().stream().map(ServiceInstance::id).toList();
  }

  @Test
  void imports_of_an_earlier_run_stay_until_the_link_has_responded() {
    new OriginRegistry(node.registry(), Origin.Kind.MDNS).register(A.toInstance()).join();
    Importer importer = importer();
    reconcileUntil(
        importer,
        0,
        scan(false, B),
        () -> assertThat(registered()).containsExactly(A.id(), B.id()));
    reconcileUntil(
        importer, 0, scan(true, B), () -> assertThat(registered()).containsExactly(B.id()));
  }

  @Test
  void imports_of_an_earlier_run_expire_if_the_link_stays_down() {
    new OriginRegistry(node.registry(), Origin.Kind.MDNS).register(A.toInstance()).join();
    reconcileUntil(
        importer(),
        Importer.RESTORED_TIMEOUT_MILLIS,
        scan(false),
        () -> assertThat(registered()).isEmpty());
  }

  @Test
  void an_import_that_was_deregistered_returns() {
    Importer importer = importer();
    reconcileUntil(importer, 0, scan(true, A), () -> assertThat(registered()).hasSize(1));
    node.registry().deregister(A.id()).join();
    reconcileUntil(importer, 0, scan(true, A), () -> assertThat(registered()).hasSize(1));
  }

  @Test
  void an_instance_beyond_the_limit_is_counted_once() {
    Importer importer = importer();
    Browser.Scan full = new Browser.Scan(List.of(), true, List.of(B));
    importer.reconcile(0, full);
    importer.reconcile(0, full);
    assertThat(importer.dropped()).isOne();
  }

  @Test
  void a_registration_that_looks_like_an_import_is_left_alone() {
    Map<String, String> meta = Map.of("paceline-source", "mdns");
    node.registry().registerAsync(A.toInstance().toBuilder().meta(meta).build()).join();

    // The instance beyond the limit is counted when the pass has finished.
    Importer importer = importer();
    Browser.Scan scan = new Browser.Scan(List.of(), true, List.of(B));
    reconcileUntil(importer, 0, scan, () -> assertThat(importer.dropped()).isOne());

    assertThat(registered()).containsExactly(A.id());
  }
}
