package io.paceline.catalog.internal.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class HttpCheckRequestTest {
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
