package io.paceline.catalog;

import static io.paceline.catalog.HealthStatus.CRITICAL;
import static io.paceline.catalog.HealthStatus.PASSING;
import static io.paceline.catalog.WatchedCatalog.NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceValuesTest {
  private static final Instant TIME = Instant.parse("2026-01-02T03:04:05.006Z");
  private static final CheckReport CHECK = CheckReport.builder("c", PASSING).build();

  @Test
  void repeated_tags_metadata_and_addresses_add_up() {
    HostAndPort at = HostAndPort.of("a", 1);
    ServiceInstance web =
        web()
            .tags("a")
            .tags("b")
            .meta("k", "1")
            .meta(Map.of("l", "2"))
            .meta("m", "3")
            .taggedAddresses(Map.of("lan", at))
            .taggedAddresses(Map.of("wan", at))
            .build();
    assertThat(web.tags()).containsExactly("a", "b");
    assertThat(web.meta().keySet()).containsExactly("k", "l", "m");
    assertThat(web.taggedAddresses()).containsOnlyKeys("lan", "wan");
  }

  @Test
  void a_copy_or_a_reused_builder_replaces_tags_and_metadata() {
    ServiceInstance.Builder builder = web().tags("primary").meta("k", "1");
    ServiceInstance web = builder.build();
    assertThat(builder.tags("replica").build().tags()).containsExactly("replica");
    assertThat(web.toBuilder().tags("replica").build().tags()).containsExactly("replica");
    assertThat(web.toBuilder().meta(Map.of("l", "2")).build().meta()).containsOnlyKeys("l");
    assertThat(web.toBuilder().meta("l", "2").build().meta()).containsOnlyKeys("k", "l");
  }

  @Test
  void unset_values_are_absent() {
    ServiceInstance web = web().build();
    assertThat(List.of(web.node(), web.address(), web.zone())).allMatch(text -> text.isEmpty());
    assertThat(web.drainingUntil()).isEmpty();
    assertThat(web.startedAt()).isEmpty();
  }

  @Test
  void optional_values_can_be_cleared() {
    var builder = web().node("n").address("a").zone("z").drainingUntil(TIME);
    assertThat(builder.node("").address("").zone("").notDraining().build())
        .isEqualTo(web().build());
  }

  @Test
  void times_are_truncated_to_milliseconds() {
    assertThat(web().drainingUntil(TIME.plusNanos(7)).build().drainingUntil()).hasValue(TIME);
    assertThat(web().startedAt(TIME.plusNanos(7)).build().startedAt()).hasValue(TIME);
  }

  @Test
  @SuppressWarnings("NullAway") // passes null on purpose
  void a_setter_rejects_an_invalid_value_and_changes_nothing() {
    InstanceBuilder builder = web();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.port(65_536))
        .withMessage("port (65536) must be 0 to 65535");
    assertThatIllegalArgumentException().isThrownBy(() -> builder.id(""));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.node("a\nb"));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.warmUp(Duration.ofNanos(-1)));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.drainingUntil(Instant.MAX));
    assertThatNullPointerException().isThrownBy(() -> builder.weights(null));
    assertThat(builder.build()).isEqualTo(web().build());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "10.0.0.1",
        "db",
        "db.example.net.",
        "my_host",
        "_db",
        "4f2a9c",
        "2001:db8::1",
        "[2001:db8::1]",
        "fe80::1%eth0",
        "::ffff:10.0.0.1"
      })
  void an_address_is_an_ip_address_or_a_host_name(String address) {
    NodeEntry node =
        NodeEntry.builder("n", address, "dc1").taggedAddresses(Map.of("wan", address)).build();
    ServiceInstance web =
        web()
            .address(address)
            .taggedAddresses(Map.of("wan", HostAndPort.of(address, 80)))
            .externalNode(node)
            .build();
    assertThat(web.address()).hasValue(address);
    assertThat(ServiceEntry.of(web, node).uri("http")).hasPath("/").hasNoQuery();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1/admin?x=",
        "user@db",
        "db#",
        "db\\x",
        "two words",
        "db\n",
        "db:80",
        "db%2f",
        "http://db",
        "10.0.0.256",
        "2130706433",
        "[db]",
        "[::1]:80",
        "::1]/x",
        "::1%a/b",
        ":",
        "-x"
      })
  void any_other_address_is_rejected(String address) {
    NodeEntry.Builder node = NodeEntry.builder("n", "10.0.0.1", "dc1");
    List<ThrowingCallable> attempts =
        List.of(
            () -> web().address(address),
            () -> web().taggedAddresses(Map.of("wan", HostAndPort.of(address, 80))),
            () -> NodeEntry.builder("n", address, "dc1").build(),
            () -> node.taggedAddresses(Map.of("wan", address)).build());
    for (ThrowingCallable attempt : attempts) {
      assertThatIllegalArgumentException()
          .isThrownBy(attempt)
          .withMessageEndingWith("must be an IP address or a host name");
    }
  }

  @Test
  void an_external_node_needs_an_address() {
    NodeEntry node = NodeEntry.builder("n", "", "dc1").build();
    assertThatIllegalArgumentException().isThrownBy(() -> web().externalNode(node));
  }

  @Test
  void a_check_is_replaced_in_place_and_removed_by_its_id() {
    CheckReport other = CheckReport.builder("other", PASSING).build();
    CheckReport failed = CHECK.toBuilder().status(CRITICAL).build();
    var builder = web().putCheckReport(CHECK).putCheckReport(other).putCheckReport(failed);
    assertThat(builder.build().checks()).containsExactly(failed, other);
    assertThat(builder.removeCheckReport("c").build().checks()).containsExactly(other);
  }

  @Test
  void the_instance_of_an_entry_always_has_a_node() {
    assertThat(ServiceEntry.of(web().build(), NODE).instance().node()).hasValue("n");
  }

  @Test
  void to_builder_keeps_every_field() {
    assertThat(instances()).allMatch(value -> value.toBuilder().build().equals(value));
    assertThat(nodes()).allMatch(value -> value.toBuilder().build().equals(value));
    assertThat(checks()).allMatch(value -> value.toBuilder().build().equals(value));
  }

  @Test
  void values_are_equal_only_if_all_fields_are() {
    List<?> values = values();
    List<?> copies = values();
    for (int i = 0; i < values.size(); i++) {
      assertThat(copies.indexOf(values.get(i))).as("%s", values.get(i)).isEqualTo(i);
      assertThat(copies.get(i)).hasSameHashCodeAs(values.get(i));
    }
  }

  private static List<?> values() {
    ServiceInstance web = web().build();
    ServiceEntry entry = ServiceEntry.of(web, NODE);
    List<Object> others =
        List.of(
            entry,
            ServiceEntry.of(web, NODE, SuspicionLevel.SUSPECTED),
            ServiceEntry.of(web, NODE.toBuilder().address("a").build()),
            ServiceEntry.of(web().port(1).build(), NODE),
            ServiceView.of("web", List.of(), Freshness.CURRENT),
            ServiceView.of("web", List.of(entry), Freshness.CURRENT),
            Weights.of(1, 1),
            Weights.of(1, 2),
            Weights.of(2, 1),
            HostAndPort.of("a", 1),
            HostAndPort.of("a", 2),
            HostAndPort.of("b", 1));
    return Stream.of(instances(), nodes(), checks(), others).flatMap(List::stream).toList();
  }

  private static List<ServiceInstance> instances() {
    return Stream.of(
            web(),
            web().service("x"),
            web().id("x"),
            web().node("n"),
            web().externalNode(NODE),
            web().address("x"),
            web().port(1),
            web().taggedAddresses(Map.of("wan", HostAndPort.of("a", 1))),
            web().transport(Transport.UDP),
            web().tags("x"),
            web().enableTagOverride(true),
            web().meta(Map.of("k", "v")),
            web().weights(Weights.of(2, 1)),
            web().zone("x"),
            web().drainingUntil(TIME),
            web().warmUp(Duration.ofSeconds(1)),
            web().startedAt(TIME),
            web().putCheckReport(CHECK))
        .map(InstanceBuilder::build)
        .toList();
  }

  private static List<NodeEntry> nodes() {
    return Stream.of(
            NODE.toBuilder(),
            NodeEntry.builder("x", NODE.address(), "dc1"),
            NodeEntry.builder("n", NODE.address(), "x"),
            NODE.toBuilder().address("x"),
            NODE.toBuilder().meta(Map.of("k", "v")),
            NODE.toBuilder().taggedAddresses(Map.of("k", "v")),
            NODE.toBuilder().checks(List.of(CHECK)))
        .map(NodeEntry.Builder::build)
        .toList();
  }

  private static List<CheckReport> checks() {
    return Stream.of(
            CHECK.toBuilder(),
            CheckReport.builder("x", PASSING).name("c"),
            CHECK.toBuilder().name("x"),
            CHECK.toBuilder().status(CRITICAL),
            CHECK.toBuilder().type("x"),
            CHECK.toBuilder().notes("x"),
            CHECK.toBuilder().output("x"))
        .map(CheckReport.Builder::build)
        .toList();
  }

  private static InstanceBuilder web() {
    return InstanceBuilder.of("web").port(0);
  }
}
