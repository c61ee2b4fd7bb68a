package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.registry.RegisteredCheck;
import io.paceline.catalog.internal.registry.RegisteredService;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.sidecar.cli.Agents;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class DefinedServicesTest {
  @TempDir private Path files;

  private DefaultGossipNode node;
  private ManagedRegistry registry;
  private DefinedServices defined;

  @BeforeEach
  void start() throws IOException {
    Files.writeString(
        files.resolve("web.yaml"), "{service: {name: web, port: 80, check: {id: up, ttl: 1h}}}");
    node = DefaultGossipNode.start(GossipConfig.lan("a").bind("127.0.0.1", 0).build());
    registry = node.registry();
    DefinitionFiles directory =
        DefinitionFiles.of(Agents.options("--service-dir " + files)).orElseThrow();
    defined = DefinedServices.start(directory, registry, node.catalog(), Optional.empty());
    reload();
  }

  @AfterEach
  void close() {
    defined.close();
    node.close();
  }

  private void reload() {
    assertThat(defined.reload().join()).isEmpty();
  }

  @Test
  void the_services_of_a_reload_are_registered_in_batches() throws IOException {
    long before = node.catalog().snapshot().version();
    Files.writeString(
        files.resolve("many.hcl"),
        IntStream.range(0, 500)
            .mapToObj(i -> "services { name = \"s" + i + "\" }\n")
            .collect(Collectors.joining()));

    reload();

    assertThat(registry.registrations()).hasSize(501);
    assertThat(node.catalog().snapshot().version() - before).isLessThan(500);
  }

  @Test
  void a_reload_touches_only_what_differs_from_the_registrations() throws IOException {
    String db =
        "{service: {name: db, port: %s, tags: [a], meta: {k: v}, check: {id: ok, ttl: 1h}}}";
    Files.writeString(files.resolve("db.yaml"), db.formatted(1));
    reload();
    registry.report("web", "up", CheckResult.PASSING).join();
    registry.beginMaintenance("web", "repairs").join();
    RegisteredService web = registry.service("web").orElseThrow();

    Files.writeString(files.resolve("db.yaml"), db.formatted(2));
    reload();

    assertThat(registry.service("web")).containsSame(web);
    RegisteredService changed = registry.service("db").orElseThrow();
    assertThat(changed.instance().port()).isEqualTo(2);
    reload();
    assertThat(registry.service("db")).containsSame(changed);
  }

  @Test
  void an_instance_whose_id_changes_drains_until_its_replacement_is_acknowledged()
      throws IOException {
    registry.report("web", "up", CheckResult.PASSING).join();
    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<Acknowledgements> acknowledged = new CompletableFuture<>();
    registry.addAcknowledger(
        () -> {
          asked.complete(null);
          return acknowledged;
        });
    Files.writeString(
        files.resolve("web.yaml"),
        "{service: {name: web, id: web-2, port: 81, check: {id: up, ttl: 1h}}}");

    CompletableFuture<List<String>> problems = defined.reload();

    assertThat(asked).succeedsWithin(Duration.ofMinutes(1));
    assertThat(registry.registrations())
        .extracting(ServiceInstance::id, instance -> instance.drainingUntil().isPresent())
        .containsExactly(tuple("web", true), tuple("web-2", false));

    acknowledged.complete(Acknowledgements.NONE);
    assertThat(problems.join()).isEmpty();
    assertThat(registry.registrations()).extracting(ServiceInstance::id).containsExactly("web-2");
    assertThat(registry.checks()).map(RegisteredCheck::id).containsExactlyInAnyOrder("up");
  }

  @ParameterizedTest
  @CsvSource({"200, PASSING", "500, CRITICAL"})
  void a_replaced_instance_stays_until_its_replacement_has_been_checked(
      int status, HealthStatus health) throws Exception {
    registry.report("web", "up", CheckResult.PASSING).join();
    CompletableFuture<CheckReport> whenAsked = new CompletableFuture<>();
    registry.addAcknowledger(
        () -> {
          whenAsked.complete(registry.service("web-2").orElseThrow().instance().checks().get(0));
          return CompletableFuture.completedFuture(Acknowledgements.NONE);
        });
    CompletableFuture<HttpExchange> probe = new CompletableFuture<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", probe::complete);
    server.start();
    try {
      String url = "http://127.0.0.1:" + server.getAddress().getPort();
      Files.writeString(
          files.resolve("web.yaml"),
          "{service: {name: web, id: web-2, check: {http: '" + url + "', interval: 1h}}}");

      CompletableFuture<List<String>> problems = defined.reload();
      await().until(() -> registry.registrations().get(0).drainingUntil().isPresent());
      try (HttpExchange exchange = probe.get()) {
        exchange.sendResponseHeaders(status, -1);
      }

      assertThat(problems.join()).isEmpty();
      assertThat(whenAsked.join().status()).isEqualTo(health);
      assertThat(whenAsked.join().output()).contains(Integer.toString(status));
      assertThat(registry.registrations()).extracting(ServiceInstance::id).containsExactly("web-2");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void a_reload_restores_a_deregistered_service() {
    registry.deregister("web").join();
    reload();
    assertThat(registry.registrations()).extracting(ServiceInstance::id).containsExactly("web");
    assertThat(registry.checks()).map(RegisteredCheck::id).containsExactlyInAnyOrder("up");
  }

  @Test
  void a_reload_restores_a_changed_port_and_a_removed_check_and_keeps_other_checks() {
    HealthCheck other = HealthCheck.ttl(Duration.ofHours(1)).id("other").build();
    registry
        .change(
            transaction -> {
              transaction.update("web", old -> old.toBuilder().port(81).build());
              transaction.putCheck("web", other);
              return transaction.removeCheck("web", "up");
            })
        .join();
    reload();
    assertThat(registry.registrations()).extracting(ServiceInstance::port).containsExactly(80);
    assertThat(registry.checks()).map(RegisteredCheck::id).containsExactlyInAnyOrder("up", "other");
  }

  @Test
  void a_node_check_keeps_running_at_a_reload_and_ends_with_its_file() throws IOException {
    Path file = Files.writeString(files.resolve("node.yaml"), "check: {id: disk, ttl: 1h}");
    reload();
    HealthCheck running = registry.check("disk").orElseThrow().check();
    reload();
    assertThat(registry.check("disk").orElseThrow().check()).isSameAs(running);
    Files.delete(file);
    reload();
    assertThat(registry.checks()).map(RegisteredCheck::id).containsExactlyInAnyOrder("up");
  }

  @Test
  void a_reload_leaves_an_unchanged_check_running() {
    HealthCheck running = registry.checks().iterator().next().check();
    reload();
    assertThat(registry.checks())
        .extracting(RegisteredCheck::check)
        .singleElement()
        .isSameAs(running);
  }

  @Test
  void maintenance_of_a_files_service_outlasts_a_change_of_the_file() throws IOException {
    registry
        .change(
            transaction -> {
              transaction.beginMaintenance("web", "");
              return null;
            })
        .join();
    Files.writeString(files.resolve("web.yaml"), "{service: {name: web, port: 81}}");

    reload();

    ServiceInstance web = registry.registrations().get(0);
    assertThat(web.port()).isEqualTo(81);
    assertThat(web.checks()).singleElement().matches(CheckReport::isMaintenance);
  }

  @Test
  void a_restored_check_still_belongs_to_a_file_that_was_invalid_at_the_start(@TempDir Path data)
      throws IOException {
    restart(data);
    reload();
    defined.close();
    Files.writeString(files.resolve("web.yaml"), "{service: [");
    restart(data);
    assertThat(defined.reload().join()).hasSize(1);
    assertThat(registry.checks()).map(RegisteredCheck::id).containsExactlyInAnyOrder("up");

    Files.writeString(files.resolve("web.yaml"), "{service: {name: web, port: 80}}");
    reload();

    assertThat(registry.checks()).isEmpty();
  }

  @Test
  void a_new_or_changed_script_starts_only_at_a_reload() throws IOException {
    String script = "check: {id: run, args: [%s], interval: 1h}";
    Path file = Files.writeString(files.resolve("script.yaml"), script.formatted("at-start"));
    defined.close();
    defined =
        DefinedServices.start(
            DefinitionFiles.of(
                    Agents.options("--enable-local-script-checks --service-dir " + files))
                .orElseThrow(),
            registry,
            node.catalog(),
            Optional.empty());
    await().until(defined::hasStarted);
    RegisteredCheck first = registry.check("run").orElseThrow();

    Files.writeString(file, script.formatted("changed"));
    Files.writeString(
        files.resolve("dropped.yaml"),
        "service: {name: api, check: {id: new, args: [dropped], interval: 1h}}");
    await()
        .untilAsserted(
            () ->
                assertThat(defined.problems())
                    .hasSize(2)
                    .allMatch(problem -> problem.endsWith("needs a reload")));
    assertThat(registry.checks()).map(RegisteredCheck::id).containsExactlyInAnyOrder("up", "run");
    assertThat(registry.check("run")).contains(first);

    reload();
    assertThat(registry.checks())
        .map(RegisteredCheck::id)
        .containsExactlyInAnyOrder("up", "run", "new");
    assertThat(registry.checks()).doesNotContain(first);

    // Unchanged scripts do not hold up other changes.
    Files.writeString(files.resolve("db.yaml"), "service: {name: db}");
    await().until(() -> registry.registrations().size() == 3);
    assertThat(defined.problems()).isEmpty();
  }

  private void restart(Path data) {
    defined.close();
    defined =
        DefinedServices.start(
            DefinitionFiles.of(Agents.options("--service-dir " + files)).orElseThrow(),
            registry,
            node.catalog(),
            Optional.of(data));
  }

  @Test
  void a_file_inherits_no_check_from_another_registration_of_its_id() {
    HealthCheck planted = HealthCheck.ttl(Duration.ofHours(1)).id("planted").build();
    registry
        .registerAsync(ServiceInstance.builder("web").port(81).build(), List.of(planted))
        .join();

    reload();

    assertThat(registry.checks()).map(RegisteredCheck::id).containsExactlyInAnyOrder("up");
  }

  @Test
  void deleting_a_file_does_not_remove_another_registration_of_its_id() throws IOException {
    registry.registerAsync(ServiceInstance.builder("web").port(81).build()).join();
    Files.delete(files.resolve("web.yaml"));

    reload();

    assertThat(registry.registrations()).extracting(ServiceInstance::port).containsExactly(81);
  }
}
