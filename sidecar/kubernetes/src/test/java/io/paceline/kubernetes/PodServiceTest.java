package io.paceline.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.testing.Promise;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PodServiceTest {
  private static final String DEADLINE = "2030-01-01T00:00:30Z";

  private final TestPod pod = new TestPod("web-1", "web");

  private Optional<ServiceInstance> instance() {
    return after(Optional.empty());
  }

  private Optional<ServiceInstance> after(Optional<ServiceInstance> present) {
    return pod.read().stream().findFirst().flatMap(read -> read.instance(present));
  }

  private String invalid() {
    return problem(PodProblem.INVALID);
  }

  private String problem(String reason) {
    List<PodProblem> problems = pod.read().get(0).problems();
    assertThat(problems).extracting(PodProblem::reason).containsExactly(reason);
    return problems.get(0).message();
  }

  @Test
  @Promise("H1")
  void annotations_describe_the_instance() {
    pod.annotate("tags", "v2, canary,").annotate("meta-path", "/shop");

    ServiceInstance web = instance().orElseThrow();

    assertThat(web.service()).isEqualTo("web");
    assertThat(web.id()).isEqualTo("pod:default:web-1");
    assertThat(web.address()).contains("10.0.0.1");
    assertThat(web.port()).isEqualTo(8080);
    assertThat(web.tags()).containsExactly("v2", "canary");
    assertThat(web.meta()).containsEntry("path", "/shop");
    assertThat(web.health()).isEqualTo(HealthStatus.PASSING);
  }

  @ParameterizedTest
  @CsvSource({"http,8080,TCP", "dns,53,UDP", "53,53,UDP", "9000,9000,TCP"})
  void the_port_is_a_number_or_a_name(String text, int port, Transport transport) {
    pod.port("dns", 53, "UDP").annotate("port", text);

    assertThat(instance().orElseThrow())
        .returns(port, ServiceInstance::port)
        .returns(transport, ServiceInstance::transport);
  }

  @Test
  void of_several_ports_the_first_is_used_with_a_warning() {
    pod.port("admin", 9000, "TCP");

    assertThat(instance().orElseThrow().port()).isEqualTo(8080);
    assertThat(problem(PodProblem.WARNING)).contains("paceline.io/port is missing", "2 ports");
  }

  @Test
  void a_misspelt_annotation_is_ignored_with_a_warning() {
    pod.annotate("tag", "v2");

    assertThat(instance()).isPresent();
    assertThat(problem(PodProblem.WARNING)).startsWith("paceline.io/tag is unknown");
  }

  @Test
  void each_further_port_can_be_a_service_and_an_invalid_one_harms_no_other() {
    pod.port("admin", 9000, "TCP").annotate("port", "http");
    pod.annotate("service-admin", "web-admin").annotate("service-none", "lost");

    assertThat(pod.read().stream().flatMap(read -> read.instance(Optional.empty()).stream()))
        .extracting(ServiceInstance::id, ServiceInstance::service, ServiceInstance::port)
        .containsExactly(
            tuple("pod:default:web-1", "web", 8080),
            tuple("pod:default:web-1:admin", "web-admin", 9000));
  }

  @Test
  void a_pod_has_at_most_eight_services() {
    for (int port = 1; port <= 20; port++) {
      pod.annotate("service-" + port, "s" + port);
    }

    assertThat(pod.read()).hasSize(8);
    assertThat(problem(PodProblem.WARNING)).contains("first 8");
  }

  @Test
  void the_name_ends_with_the_namespace_unless_the_service_is_shared() {
    pod.metadata("namespace", "staging");
    assertThat(instance().orElseThrow().service()).isEqualTo("web-staging");

    pod.annotate("service", "x".repeat(60));
    assertThat(invalid()).startsWith("paceline.io/service with the namespace");

    pod.annotate("service", "web").annotate("shared", "true");
    assertThat(instance().orElseThrow().service()).isEqualTo("web");
  }

  @Test
  @Promise("H1")
  void on_the_address_of_its_node_a_pod_offers_only_a_host_port() {
    pod.nodeAddress("192.0.2.7").annotate("address", "node");
    assertThat(invalid()).contains("8080 has no hostPort");

    pod.hostPort(9000, 19000).annotate("port", "9000");
    assertThat(instance().orElseThrow().address()).contains("192.0.2.7");
    assertThat(instance().orElseThrow().port()).isEqualTo(19000);
  }

  @ParameterizedTest
  @CsvSource({
    "service,a.b",
    "service,''",
    "port,0",
    "port,65536",
    "port,https",
    "shared,yes",
    "address,192.0.2.1"
  })
  @Promise("H1")
  void an_invalid_annotation_is_named(String key, String value) {
    pod.annotate(key, value);

    assertThat(invalid()).startsWith("paceline.io/" + key);
    assertThat(instance()).isEmpty();
  }

  @Test
  void annotations_cannot_set_the_meta_keys_that_identify_the_pod() {
    pod.annotate("meta-k8s-namespace", "other").annotate("meta-path", "/");

    assertThat(problem(PodProblem.WARNING)).startsWith("paceline.io/meta-k8s-namespace is ignored");
    assertThat(instance().orElseThrow().meta())
        .containsEntry("k8s-namespace", "default")
        .containsEntry("path", "/");
  }

  @Test
  void annotations_have_a_size_limit() {
    pod.annotate("tags", "x".repeat(4096));
    assertThat(invalid()).contains("at most 4096");
  }

  @Test
  void a_pod_without_annotations_is_ignored_but_one_without_a_name_is_invalid() {
    assertThat(pod.without("service").read()).isEmpty();

    pod.annotate("port", "80");
    assertThat(invalid()).isEqualTo("paceline.io/service is missing");
  }

  @Test
  void after_an_invalid_change_the_instance_keeps_its_description_and_follows_the_pod() {
    Optional<ServiceInstance> before = instance();
    pod.annotate("port", "nonsense");
    assertThat(after(before)).isEqualTo(before);

    pod.ready(false);
    assertThat(after(before).orElseThrow().health()).isEqualTo(HealthStatus.CRITICAL);

    pod.annotate("service", "other");
    assertThat(after(before)).as("it has left its former service").isEmpty();
  }

  @Test
  void a_terminating_pod_drains_but_is_not_newly_registered() {
    Optional<ServiceInstance> before = instance();
    pod.metadata("deletionTimestamp", DEADLINE);

    assertThat(after(before).orElseThrow().drainingUntil()).contains(Instant.parse(DEADLINE));
    assertThat(instance()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Succeeded", "Failed"})
  void a_finished_or_evicted_pod_has_no_instance(String phase) {
    Optional<ServiceInstance> before = instance();
    pod.phase(phase);

    assertThat(after(before)).isEmpty();
  }

  @Test
  void a_pod_without_an_address_has_no_instance() {
    pod.addresses();

    assertThat(instance()).isEmpty();
  }

  @Test
  void a_dual_stack_pod_has_its_primary_address_and_both_as_tagged_ones() {
    pod.addresses("fd00::1", "10.0.0.1");

    ServiceInstance web = instance().orElseThrow();

    assertThat(web.address()).contains("fd00::1");
    assertThat(web.taggedAddresses())
        .isEqualTo(
            Map.of(
                "lan_ipv4", HostAndPort.of("10.0.0.1", 8080),
                "lan_ipv6", HostAndPort.of("fd00::1", 8080)));
  }
}
