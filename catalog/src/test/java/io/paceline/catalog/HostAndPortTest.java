package io.paceline.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HostAndPortTest {
  private static final int DEFAULT = 7946;

  @ParameterizedTest
  @CsvSource({
    "db1,                   db1,             7946",
    "db1:1,                 db1,             1",
    "db-1.example.net.:1,   db-1.example.net., 1",
    "_gossip.example:1,     _gossip.example, 1",
    "localhost,             localhost,       7946",
    "10.0.0.1,              10.0.0.1,        7946",
    "10.0.0.1:65535,        10.0.0.1,        65535",
    "2001:db8::1,           2001:db8::1,     7946",
    "2001:db8::1:99,        2001:db8::1:99,  7946",
    "[2001:db8::1],         2001:db8::1,     7946",
    "[2001:db8::1]:99,      2001:db8::1,     99",
    "[10.0.0.1]:99,         10.0.0.1,        99",
    "::ffff:10.0.0.1,       ::ffff:10.0.0.1, 7946",
    "fe80::1%eth0,          fe80::1%eth0,    7946",
    "[fe80::1%eth0.5]:99,   fe80::1%eth0.5,  99",
  })
  void every_form_is_read_with_and_without_a_port(String text, String host, int port) {
    HostAndPort address = HostAndPort.of(host, port);
    assertThat(HostAndPort.parse(text, DEFAULT)).isEqualTo(address);
    assertThat(HostAndPort.parseLocal(text, DEFAULT)).isEqualTo(address);
    assertThat(HostAndPort.parse(address.toString(), 1)).isEqualTo(address);
  }

  @ParameterizedTest
  @CsvSource({
    "eth0,              eth0,       7946",
    "10.0.0.0/8,        10.0.0.0/8, 7946",
    "10.0.0.0/8:1,      10.0.0.0/8, 1",
    "fd00::/8,          fd00::/8,   7946",
    "[fd00::/8]:1,      fd00::/8,   1",
    "127.0.0.1:0,       127.0.0.1,  0",
    ":8500,             '',         8500",
    ":0,                '',         0",
  })
  void an_address_to_listen_on_may_be_a_block_or_a_port_alone(String text, String host, int port) {
    assertThat(HostAndPort.parseLocal(text, DEFAULT)).isEqualTo(HostAndPort.of(host, port));
  }

  @ParameterizedTest
  @CsvSource({":99, localhost, 99"})
  void a_port_alone_connects_to_this_host(String text, String host, int port) {
    assertThat(HostAndPort.parse(text, DEFAULT)).isEqualTo(HostAndPort.of(host, port));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''              | it is empty
          ' '             | must be HOST or HOST:PORT
          a b:1           | must be HOST or HOST:PORT
          -a              | must be HOST or HOST:PORT
          a]              | must be HOST or HOST:PORT
          a:              | port
          :               | port
          a:x             | port
          a:-1            | port
          a:65536         | port
          10.0.0.1:99999  | port
          http://a        | not a URL
          http://a:7946   | not a URL
          a:1,b:2         | not a list
          8500            | a port alone is written :8500
          10.0.0.256      | not an IPv4 address
          10.0.0:1        | not an IPv4 address
          a:b:c           | not an IPv6 address
          zz::1           | not an IPv6 address
          1::2::3         | not an IPv6 address
          [::1%]          | not an IPv6 address
          [::1            | brackets
          [a]:1           | brackets
          []:1            | brackets
          [::1]x          | port
          [::1]1          | port
          """)
  void rejects_a_malformed_address_with_its_text_and_the_reason(String text, String reason) {
    assertThatThrownBy(() -> HostAndPort.parse(text, DEFAULT))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("\"" + text + "\"", reason);
    assertThatThrownBy(() -> HostAndPort.parseLocal(text, DEFAULT))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("\"" + text + "\"", reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a:0", "10.0.0.0/8", "10.0.0.0/8:1", "[fd00::/8]:1"})
  void a_block_or_port_0_cannot_be_connected_to(String text) {
    assertThatThrownBy(() -> HostAndPort.parse(text, DEFAULT))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("\"" + text + "\"");
  }

  @Test
  void an_overlong_address_is_rejected_with_an_excerpt() {
    assertThatThrownBy(() -> HostAndPort.parse("a".repeat(1_000_000), 80))
        .hasMessageStartingWith("address \"" + "a".repeat(200) + "...\" cannot be used");
  }
}
