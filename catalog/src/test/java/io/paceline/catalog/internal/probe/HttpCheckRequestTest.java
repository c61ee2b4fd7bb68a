package io.paceline.catalog.internal.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpCheckRequestTest {
  @ParameterizedTest
  @CsvSource({
    "%25lo, lo",
    "%lo, lo",
    "%252, 2",
    "%12, 12",
    "%25, 25",
    "%25eth0.7, eth0.7",
    "%25br-1f, br-1f",
    "%br-1f, br-1f"
  })
  void an_ipv6_zone_selects_the_interface_and_is_not_sent(String written, String zone) {
    URI uri = HttpCheckRequest.parse("http://u:p@[fe80::7" + written + "]:81/up");
    HttpCheckRequest request = new HttpCheckRequest("GET", uri, Map.of(), "");
    assertThat(request.target().host()).isEqualTo("fe80::7%" + zone);
    assertThat(request.hostHeader()).isEqualTo("[fe80::7]:81");
    assertThat(HttpCheckRequest.parse(uri.toString())).as("once stored").isEqualTo(uri);
  }

  @Test
  void an_overlong_url_is_rejected_by_its_length() {
    assertThatThrownBy(() -> HttpCheckRequest.parse("http://a/" + " ".repeat(1_000_000)))
        .hasMessage("the URL has 1000009 characters, at most 8192 are allowed");
  }

  @Test
  void brackets_are_encoded_only_in_the_path_however_long_it_is() {
    String path = "x".repeat(2_000);
    assertThat(HttpCheckRequest.parse("http://[::1]:80/" + path + "[0]?a[1]=b/c[2]"))
        .hasToString("http://[::1]:80/" + path + "%5B0%5D?a[1]=b/c[2]");
  }
}
