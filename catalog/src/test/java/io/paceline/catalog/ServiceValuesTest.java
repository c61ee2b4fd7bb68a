package io.paceline.catalog;

import static io.paceline.catalog.HealthStatus.CRITICAL;
import static io.paceline.catalog.HealthStatus.PASSING;
import static io.paceline.catalog.WatchedCatalog.NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.paceline.catalog.TxtAttributes.Attribute;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServiceValuesTest {
  private static final Instant TIME = Instant.parse("2026-01-02T03:04:05.006Z");
  private static final CheckReport CHECK = CheckReport.builder("c", PASSING).build();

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
    ServiceInstance.Builder builder = web();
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

  @Test
  void a_check_is_replaced_in_place_and_removed_by_its_id() {
    CheckReport other = CheckReport.builder("other", PASSING).build();
    CheckReport failed = CHECK.toBuilder().status(CRITICAL).build();
    var builder = web().putCheck(CHECK).putCheck(other).putCheck(failed);
    assertThat(builder.build().checks()).containsExactly(failed, other);
    assertThat(builder.removeCheck("c").build().checks()).containsExactly(other);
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
            ServiceEntry.of(web, NODE, Suspicion.SUSPECTED),
            ServiceEntry.of(web, NODE.toBuilder().address("a").build()),
            ServiceEntry.of(web().port(1).build(), NODE),
            ServiceView.of("web", List.of(), Freshness.CURRENT),
            ServiceView.of("web", List.of(entry), Freshness.CURRENT),
            CatalogEvent.Registered.of("web", entry),
            CatalogEvent.Updated.of("web", entry),
            Weights.of(1, 1),
            Weights.of(1, 2),
            Weights.of(2, 1),
            HostAndPort.of("a", 1),
            HostAndPort.of("a", 2),
            HostAndPort.of("b", 1),
            Attribute.of("k"),
            Attribute.of("k", Bytes.EMPTY));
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
            web().attributes(Map.of("k", "v")),
            web().meta(Map.of("k", "v")),
            web().weights(Weights.of(2, 1)),
            web().zone("x"),
            web().drainingUntil(TIME),
            web().warmUp(Duration.ofSeconds(1)),
            web().startedAt(TIME),
            web().putCheck(CHECK))
        .map(ServiceInstance.Builder::build)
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

  private static ServiceInstance.Builder web() {
    return ServiceInstance.builder("web").port(0);
  }
}
