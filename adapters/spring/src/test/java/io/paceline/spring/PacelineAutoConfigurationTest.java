package io.paceline.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.testing.Interop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;

/** Tests which beans are auto-configured, and under which conditions. */
@Timeout(120)
class PacelineAutoConfigurationTest {
  /** An application without a web server. Runners are immutable. */
  static final ApplicationContextRunner APPLICATION =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  PacelineAutoConfiguration.class,
                  PacelineDiscoveryAutoConfiguration.class,
                  PacelineReactiveAutoConfiguration.class,
                  PacelineRegistrationAutoConfiguration.class,
                  PacelineBoot3HealthAutoConfiguration.class,
                  PacelineBoot4HealthAutoConfiguration.class));

  private final ApplicationContextRunner runner =
      APPLICATION.withPropertyValues("paceline.bind=127.0.0.1:0", "paceline.profile=local");

  @Test
  @EffectOf({"paceline.enabled", "spring.cloud.discovery.enabled"})
  void no_beans_are_created_when_disabled() {
    for (String off :
        List.of(
            "paceline.enabled=false",
            "paceline.enabled=off",
            "paceline.enabled=0",
            "spring.cloud.discovery.enabled=false")) {
      runner
          .withPropertyValues(off)
          .run(
              context ->
                  assertThat(context)
                      .doesNotHaveBean(PacelineLifecycle.class)
                      .doesNotHaveBean(DiscoveryClient.class)
                      .doesNotHaveBean(PacelineServiceRegistry.class));
    }
  }

  @Test
  void discovery_and_registration_need_neither_reactor_nor_actuator() {
    runner
        .withClassLoader(
            new FilteredClassLoader(
                Flux.class.getPackageName(),
                "org.springframework.boot.actuate",
                "org.springframework.boot.health"))
        .run(
            context ->
                assertThat(context)
                    .hasNotFailed()
                    .hasSingleBean(PacelineDiscoveryClient.class)
                    .hasSingleBean(PacelineServiceRegistry.class));
  }

  @Test
  void another_registration_is_injected_instead_of_ours_even_if_the_application_declares_ours() {
    Registration other =
        PacelineRegistration.of(ServiceInstance.builder("other").port(80).build(), "localhost");
    PacelineRegistration declared =
        PacelineRegistration.of(ServiceInstance.builder("own").port(81).build(), "localhost");
    ApplicationContextRunner withOther = runner.withBean("other", Registration.class, () -> other);

    for (ApplicationContextRunner each :
        List.of(
            withOther,
            withOther.withBean(
                "pacelineRegistration", PacelineRegistration.class, () -> declared))) {
      each.run(context -> assertThat(context.getBean(Registration.class)).isSameAs(other));
    }
  }

  @Test
  void a_customizer_changes_the_builder_after_the_properties() {
    runner
        .withPropertyValues("paceline.node=by-property")
        .withBean(PacelineCustomizer.class, () -> builder -> builder.node("own"))
        .run(
            context -> {
              Paceline paceline = context.getBean(PacelineLifecycle.class).paceline();
              assertThat(paceline.node()).isEqualTo("own");
            });
  }

  @Test
  void an_application_without_a_web_server_is_registered_only_with_a_configured_port() {
    runner.run(
        context -> assertThat(context.getBean(DiscoveryClient.class).getServices()).isEmpty());
    runner
        .withPropertyValues("paceline.registration.port=9090")
        .run(
            context ->
                assertThat(context.getBean(DiscoveryClient.class).getServices())
                    .containsExactly("application"));
  }

  @Test
  void the_running_node_and_its_catalog_can_be_injected_and_spring_does_not_close_them() {
    runner.run(
        context -> {
          Paceline running = context.getBean(PacelineLifecycle.class).paceline();
          assertThat(context.getBean(Paceline.class)).isSameAs(running);
          assertThat(context.getBean(ServiceCatalog.class)).isSameAs(running.catalog());

          var beans = (DefaultListableBeanFactory) context.getBeanFactory();
          beans.destroySingleton("pacelineNode");
          beans.destroySingleton("pacelineCatalog");
          running.register("admin", 9090);
          assertThat(running.catalog().lookupRegistered("admin").entries()).hasSize(1);
        });
  }

  /** CRaC stops the context before a checkpoint, and starts it after the restore. */
  @Test
  void a_restarted_context_has_a_new_node_with_the_name_of_its_data_directory(
      @TempDir Path directory) {
    runner
        .withPropertyValues("paceline.data-dir=" + directory, "paceline.registration.port=9090")
        .run(
            context -> {
              PacelineLifecycle lifecycle = context.getBean(PacelineLifecycle.class);
              DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
              Paceline first = lifecycle.paceline();
              Object processor = context.getBean("lifecycleProcessor");

              ReflectionTestUtils.invokeMethod(processor, "stopForRestart");
              assertThat(lifecycle.isRunning()).isFalse();
              ReflectionTestUtils.invokeMethod(processor, "restartAfterStop");
              assertThat(lifecycle.paceline()).isNotSameAs(first);
              assertThat(lifecycle.paceline().node()).isEqualTo(first.node());
              assertThat(discovery.getInstances("application")).hasSize(1);
            });
  }

  /** Spring 7 pauses a cached test context while a test uses another one. */
  @Test
  void a_paused_context_keeps_its_node_and_does_not_drain_it() {
    assumeTrue(
        ClassUtils.hasMethod(ConfigurableApplicationContext.class, "pause"),
        "Spring 6 cannot pause a context");
    runner
        .withPropertyValues("paceline.registration.port=9090")
        .run(
            context -> {
              Paceline injected = context.getBean(Paceline.class);
              Object source = context.getSourceApplicationContext();

              ReflectionTestUtils.invokeMethod(source, "pause");
              ReflectionTestUtils.invokeMethod(source, "restart");
              injected.register("admin", 9091);
              assertThat(injected.catalog().lookup("application").entries()).hasSize(1);
              assertThat(injected.registry().registrations())
                  .hasSize(2)
                  .allMatch(instance -> instance.drainingUntil().isEmpty());
            });
  }

  /** The cluster label keeps both applications from joining a developer's cluster on this host. */
  @Test
  @Interop // needs a fixed port
  void two_applications_without_a_configured_address_meet_at_the_shared_port() {
    ApplicationContextRunner defaults =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(PacelineAutoConfiguration.class))
            .withPropertyValues("paceline.cluster=side-by-side", "paceline.profile=local");
    defaults.run(
        first ->
            defaults.run(
                second -> {
                  GossipNode one =
                      first.getBean(PacelineLifecycle.class).paceline().gossip().orElseThrow();
                  GossipNode other =
                      second.getBean(PacelineLifecycle.class).paceline().gossip().orElseThrow();
                  assertThat(other.address()).isNotEqualTo(one.address());
                  assumeTrue(
                      one.address().getPort() == GossipConfig.DEFAULT_PORT,
                      "another process is using the default gossip port");
                  await()
                      .atMost(Duration.ofSeconds(60))
                      .until(() -> one.member(other.name()).isPresent());
                }));
  }

  @Test
  void an_ipv6_address_and_tags_are_understood() {
    runner
        .withPropertyValues(
            "paceline.node=n1", "paceline.advertise=[::1]:7000", "paceline.tag.role=web")
        .run(
            context -> {
              GossipNode node =
                  context.getBean(PacelineLifecycle.class).paceline().gossip().orElseThrow();
              assertThat(node.name()).isEqualTo("n1");
              assertThat(node.address().getPort()).isEqualTo(7000);
              assertThat(node.localMember().tags()).containsEntry("role", "web");
              List<ServiceEntry> none =
                  node.catalog().lookup("application", ServiceFilter.tag("v1")).entries();
              assertThat(none).isEmpty();
            });
  }
}
