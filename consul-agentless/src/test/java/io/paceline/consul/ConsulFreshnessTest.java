package io.paceline.consul;

import static io.paceline.catalog.source.CatalogSource.ALL;
import static io.paceline.consul.ScriptedCatalog.current;
import static io.paceline.consul.ScriptedCatalog.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceView;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.front.Scope;
import io.paceline.consul.ScriptedCatalog.Fault;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a catalog says about its own knowledge, while its servers are silent or fail. */
final class ConsulFreshnessTest {
  private static final Duration MAX_STALE = Duration.ofSeconds(1);

  private final ScriptedCatalog first = new ScriptedCatalog();
  private final ScriptedCatalog second = new ScriptedCatalog();

  /** Its blocking queries outlast every test, so only a probe can notice a silent server. */
  private final ConsulServers servers =
      ConsulServers.of(
          ConsulConfig.builder(first.address(), second.address())
              .blockingQueryWait(Duration.ofMinutes(10))
              .build());

  private CatalogFront catalog = start(ConsulCatalogConfig.builder());

  ConsulFreshnessTest() throws IOException {
    first.put("web", 80);
    second.put("web", 80);
  }

  private CatalogFront start(ConsulCatalogConfig.Builder config) {
    return CatalogFront.of(servers.startCatalog(config.maxStale(MAX_STALE).build()));
  }

  private void restart(ConsulCatalogConfig.Builder config) {
    catalog.close();
    catalog = start(config);
  }

  @AfterEach
  void stop() throws IOException {
    catalog.close();
    servers.close();
    first.close();
    second.close();
  }

  private void faultAtBoth(Fault fault) {
    first.fault(fault);
    second.fault(fault);
  }

  @Test
  void service_is_unknown_until_it_was_read() {
    assertThat(catalog.snapshot().service("other").isUnknown()).isTrue();
    assertThat(current(catalog, "other").isAbsent()).isTrue();
    assertThat(catalog.snapshot().service("web").isUnknown()).as("not followed").isTrue();
    assertThat(catalog.snapshot().freshness().isUnknown()).as("the lists").isTrue();
  }

  @Test
  void catalog_that_was_never_read_is_unknown_and_not_ready() {
    faultAtBoth(Fault.FAILING);
    restart(ConsulCatalogConfig.builder().followAll(true));
    CompletableFuture<Void> ready = catalog.ready();
    catalog.load("web").join();
    assertThat(catalog.lookup("web").isUnknown()).isTrue();
    assertThat(ready).isNotDone();

    faultAtBoth(Fault.NONE);
    eventually().until(ready::isDone);
    assertThat(catalog.snapshot().service("web").entries()).hasSize(1);
  }

  @Test
  void leader_confirms_a_first_lookup_that_follows_the_failure_of_another() {
    catalog.close();
    faultAtBoth(Fault.FAILING);
    catalog = CatalogFront.of(servers.startCatalog(ConsulCatalogConfig.DEFAULT));
    catalog.load("web").join();
    eventually().until(() -> requests("/service/web") > 1); // the first one has failed
    faultAtBoth(Fault.NONE);

    current(catalog, "other");

    assertThat(requests("/service/other?consistent")).isPositive();
  }

  @Test
  void service_that_acls_hide_is_unknown() {
    first.deny("web");
    second.deny("web");
    eventually().until(() -> catalog.lookup("web").freshness().reason().contains("ACLs"));
    assertThat(catalog.lookup("web").isUnknown()).isTrue();

    catalog.retain(ALL, Scope.LOCAL);
    eventually().until(() -> catalog.snapshot().freshness().isCurrent());
    assertThat(catalog.lookup("web").isUnknown()).as("also among all services").isTrue();
  }

  @Test
  void view_stays_current_while_nothing_changes() {
    current(catalog, "web");
    int probes = probes();
    eventually().until(() -> probes() > probes + 4); // longer than maxStale
    current(catalog, "web");
  }

  private int probes() {
    return requests("/health/node/");
  }

  private int requests(String containing) {
    return first.requests(containing).size() + second.requests(containing).size();
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN", "ISOLATED"})
  void view_is_stale_but_kept_while_no_server_follows_a_leader(Fault fault) {
    current(catalog, "web");
    faultAtBoth(fault);
    ServiceView view =
        eventually().until(() -> catalog.lookup("web"), web -> web.freshness().isStale());
    assertThat(view.entries()).hasSize(1);
    assertThat(view.freshness().age()).isGreaterThan(MAX_STALE);
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN", "ISOLATED", "BEHIND_PROXY"})
  void query_leaves_a_server_that_no_longer_sends_changes(Fault fault) {
    current(catalog, "web");
    eventually()
        .until(() -> first.requests("index=").size() + second.requests("index=").size() > 0);
    boolean atFirst = !first.requests("index=").isEmpty();
    (atFirst ? first : second).fault(fault);
    (atFirst ? second : first).put("web", 81);
    eventually().until(() -> catalog.lookup("web").entries().get(0).instance().port() == 81);
  }
}
