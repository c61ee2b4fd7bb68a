package io.paceline.consul;

import static io.paceline.catalog.source.CatalogSource.ALL;
import static io.paceline.consul.ScriptedCatalog.current;
import static io.paceline.consul.ScriptedCatalog.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.front.Scope;
import io.paceline.consul.ScriptedCatalog.Fault;
import io.paceline.consul.client.HttpTransport;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which queries a catalog holds, as its clients come and go. */
final class ConsulInterestTest {
  private static final String EVERYTHING = "/internal/ui/nodes";

  private final ScriptedCatalog server = new ScriptedCatalog();
  private final AtomicLong skippedNanos = new AtomicLong();
  private final ConsulConfig config = ConsulConfig.of(server.address());
  private final ConsulServers servers =
      new ConsulServers(
          new ServerGroup(
              config,
              new HttpTransport(config),
              () -> System.nanoTime() + skippedNanos.get(),
              new Random()));
  private CatalogFront catalog = start(Duration.ofDays(1));

  ConsulInterestTest() throws IOException {
    server.put("web", 80);
    server.put("db", 80);
  }

  private CatalogFront start(Duration maxStale) {
    return CatalogFront.of(
        servers.startCatalog(ConsulCatalogConfig.builder().maxStale(maxStale).build()));
  }

  @AfterEach
  void stop() throws IOException {
    catalog.close();
    servers.close();
    server.close();
  }

  private void skipIdleTime() {
    skippedNanos.addAndGet(ConsulCatalogConfig.DEFAULT.idle().toNanos());
  }

  @Test
  void only_the_service_in_use_is_read() {
    current(catalog, "web");
    server.put("db", 81);
    server.put("web", 81);
    eventually().until(() -> catalog.lookup("web").entries().get(0).instance().port() == 81);
    assertThat(server.requests(""))
        .allMatch(path -> path.matches("/v1/health/(service/web|node/_probe)\\?.*"));
  }

  @Test
  void service_that_is_no_longer_used_becomes_unknown_but_a_watched_one_stays() {
    catalog.watch("db", event -> {});
    current(catalog, "web");
    current(catalog, "db");
    skipIdleTime();
    eventually().until(() -> catalog.snapshot().service("web").isUnknown());
    assertThat(catalog.snapshot().service("db").entries()).hasSize(1);
  }

  @Test
  void nothing_expires_while_it_could_not_be_read_again() {
    catalog.close();
    catalog = start(Duration.ofSeconds(1));
    current(catalog, "web");
    server.fault(Fault.ISOLATED);
    eventually().until(() -> catalog.snapshot().service("web").freshness().isStale());
    skipIdleTime();
    eventually().until(() -> !catalog.lookup("db").isEmpty()); // the queries were reconciled
    assertThat(catalog.snapshot().service("web").entries()).hasSize(1);
  }

  @Test
  void query_for_everything_ends_with_its_last_user_and_leaves_no_gap() {
    current(catalog, "web");
    List<Boolean> known = new CopyOnWriteArrayList<>();
    catalog.watchLoaded(now -> known.add(!now.service("web").isEmpty()), Runnable::run);
    Subscription lists = catalog.retain(ALL, Scope.LOCAL);
    eventually().until(() -> catalog.snapshot().freshness().isCurrent());
    assertThat(catalog.snapshot().services()).hasSize(3);

    lists.close();
    eventually().until(() -> catalog.snapshot().freshness().isUnknown());
    assertThat(catalog.snapshot().services()).hasSize(1);
    assertThat(known).containsOnly(true);
  }

  @Test
  void one_query_replaces_more_than_a_server_would_accept() {
    for (int i = 0; i < 300; i++) {
      catalog.lookup("s" + i);
    }
    assertThat(current(catalog, "s299").isAbsent()).isTrue();
    eventually().until(() -> catalog.snapshot().freshness().isCurrent());
    assertThat(server.requests(EVERYTHING)).isNotEmpty();
    assertThat(server.requests("/health/service/").stream().filter(one -> !one.contains("index=")))
        .hasSizeLessThanOrEqualTo(64);
  }

  @Test
  void names_that_do_not_exist_make_room_before_everything_is_followed() {
    current(catalog, "web");
    catalog.watch("watched", event -> {});
    List<String> typos = IntStream.range(0, 62).mapToObj(i -> "typo" + i).toList();
    typos.forEach(catalog::lookup);
    typos.forEach(name -> current(catalog, name));
    skippedNanos.addAndGet(Duration.ofSeconds(30).toNanos());

    current(catalog, "db");
    assertThat(catalog.snapshot().service("typo0").isUnknown()).isTrue();
    assertThat(catalog.snapshot().service("web").entries()).hasSize(1);
    assertThat(catalog.snapshot().service("watched").isUnknown()).isFalse();
    assertThat(server.requests(EVERYTHING)).isEmpty();
  }

  @Test
  void load_ends_although_its_service_is_denied_after_the_query_for_everything() {
    server.deny("db");
    Subscription lists = catalog.retain(ALL, Scope.LOCAL);
    eventually().until(() -> catalog.snapshot().freshness().isCurrent());
    catalog.lookup("db");
    lists.close();
    eventually().until(() -> catalog.snapshot().freshness().isUnknown());
    assertThat(catalog.load("db")).succeedsWithin(Duration.ofSeconds(60));
  }

  @Test
  void name_that_does_not_fit_in_a_path_is_answered_too() {
    assertThat(current(catalog, "..").isAbsent()).isTrue();
    assertThat(server.requests("/health/service/")).isEmpty();
  }
}
