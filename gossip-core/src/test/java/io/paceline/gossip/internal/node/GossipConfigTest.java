package io.paceline.gossip.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.gossip.cluster.Encryption;
import io.paceline.gossip.cluster.GossipProfile;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.gossip.internal.wire.WireOptions;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GossipConfigTest {

  private static void assertRefused(GossipConfig.Builder config, String... words) {
    assertThatThrownBy(config::build)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(words);
  }

  @Test
  void the_default_listens_on_loopback_only() {
    GossipConfig config = GossipConfig.lan("a").build();

    assertThat(config.bind().getAddress().isLoopbackAddress()).isTrue();
    assertThat(config.bind().getPort()).isEqualTo(7946);
    assertThat(config.toBuilder().build()).isEqualTo(config);
    GossipConfig changed =
        GossipConfig.lan("b")
            .key(new byte[16])
            .encryption(Encryption.ACCEPT)
            .allow(List.of("127.0.0.0/8"))
            .cluster("x")
            .build();
    assertThat(changed.toBuilder().build()).isEqualTo(changed);
  }

  @Test
  void a_non_loopback_address_requires_a_key_or_allow_unencrypted() {
    GossipConfig.Builder open = GossipConfig.lan("a").bind("0.0.0.0", 7946);

    assertRefused(open, "0.0.0.0", "without a key", "allowUnencrypted");
    assertThat(open.allowUnencrypted(true).build().security().keys()).isEmpty();
    assertThat(open.allowUnencrypted(false).key(new byte[16]).build().security().keys()).hasSize(1);
  }

  @Test
  @Promise("G5")
  void a_key_that_is_not_required_counts_as_unencrypted() {
    GossipConfig.Builder keyed = GossipConfig.lan("a").bind("0.0.0.0", 7946).key(new byte[16]);

    assertRefused(keyed.encryption(Encryption.SEND), "encryption is not required");
    assertRefused(keyed.encryption(Encryption.ACCEPT), "encryption is not required");
    assertThat(keyed.allowUnencrypted(true).build().driver(Optional.empty()).wire())
        .extracting(WireOptions::verifyIncoming, WireOptions::verifyOutgoing)
        .containsExactly(false, false);
    assertThat(keyed.encryption(Encryption.SEND).build().driver(Optional.empty()).wire())
        .extracting(WireOptions::verifyIncoming, WireOptions::verifyOutgoing)
        .containsExactly(false, true);
    assertThat(GossipConfig.lan("a").key(new byte[16]).encryption(Encryption.SEND).build())
        .isEqualTo(GossipConfig.lan("a").key(new byte[16]).encryption(Encryption.SEND).build());
  }

  @Test
  void a_node_must_be_allowed_by_its_own_list() {
    GossipConfig.Builder config = GossipConfig.lan("a").allow(List.of("10.0.0.0/8"));

    assertRefused(config.advertise("192.168.0.1", 7946), "192.168.0.1", "[10.0.0.0/8]");
    assertThat(config.advertise("10.1.2.3", 7946).build().allow()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 15, 17, 31, 33})
  void a_key_of_a_wrong_length_is_rejected(int bytes) {
    assertRefused(GossipConfig.lan("a").key(new byte[bytes]), "16, 24 or 32", "has " + bytes);
  }

  @Test
  void tags_are_bounded_as_they_are_encoded() {
    assertRefused(GossipConfig.lan("a").tag("role", "x".repeat(600)), "512");
  }

  @Test
  void seed_without_a_port_has_the_default_port() {
    List<String> seeds = List.of("db1", "db1:1", "::1");

    assertThat(GossipConfig.lan("a").build().withPort(seeds))
        .containsExactly("db1:7946", "db1:1", "[::1]:7946");
  }

  @Test
  void names_are_bounded_and_fit_a_log() {
    assertRefused(GossipConfig.lan(""), "1 to 255", "has 0");
    assertRefused(GossipConfig.lan("\u00e9".repeat(128)), "has 256");
    assertRefused(GossipConfig.lan("a\nb"), "control");
  }

  @Test
  void a_wildcard_cannot_be_advertised() {
    assertRefused(GossipConfig.lan("a").advertise("0.0.0.0", 7946), "wildcard");
  }

  @Test
  void a_link_local_address_of_ipv6_cannot_be_advertised() {
    assertRefused(
        GossipConfig.lan("a").advertise("fe80::1", 7946), "fe80", "cannot be used by peers");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a:0", "10.0.0.0/8"})
  void rejects_a_malformed_seed_and_quotes_it(String seed) {
    assertRefused(GossipConfig.lan("a").join(seed), "\"" + seed + "\"");
  }

  @Test
  void node_on_loopback_rejects_a_seed_on_another_host_and_says_what_to_bind_to() {
    GossipConfig config = GossipConfig.local("n1").bind("127.0.0.1", 0).join("192.0.2.1").build();
    assertThatThrownBy(() -> DefaultGossipNode.start(config))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("192.0.2.1")
        .hasMessageContainingAll("set keyFile to", "set bind to");
  }

  @Test
  void the_profile_reaches_the_engine() {
    GossipConfig config = GossipConfig.lan("a").profile(GossipProfile.WAN).build();
    assertThat(config.engine(PeerAddress.of(config.bind()), false).build().swim())
        .isEqualTo(SwimConfig.wideArea());
  }

  @Test
  void reconnect_timeout_applies_to_members_that_failed_and_to_those_that_left() {
    GossipConfig config = GossipConfig.lan("a").reconnectTimeout(Duration.ofSeconds(90)).build();
    assertThat(config.serf().reconnectTimeout()).hasSeconds(90);
    assertThat(config.serf().tombstoneTimeout()).hasSeconds(90);
  }

  @Test
  void reconnect_interval_is_that_of_serf_unless_it_is_set() {
    GossipConfig.Builder config = GossipConfig.lan("a");
    assertThat(config.build().serf().reconnectInterval()).hasSeconds(30);
    config.reconnectInterval(Duration.ofSeconds(2));
    assertThat(config.build().serf().reconnectInterval()).hasSeconds(2);
  }

  @Test
  void the_local_profile_allows_a_join_as_much_time_as_the_lan_profile() {
    assertThat(GossipConfig.local("a").build().swim().pushPull().streamTimeout())
        .isEqualTo(SwimConfig.lan().pushPull().streamTimeout());
  }
}
