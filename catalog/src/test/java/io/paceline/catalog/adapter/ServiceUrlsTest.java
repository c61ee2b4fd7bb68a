package io.paceline.catalog.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceUrlsTest {
  @ParameterizedTest
  @CsvSource({
    "http://orders/, true",
    "http://orders:80/, true",
    "https://orders:443/, true",
    "https://orders:80/, false",
    "http://orders:8080/, false",
    "http://orders./, false",
    "http://example.org/, false",
    "http://LocalHost/, false",
    "http://10.0.0.1/, false",
    "http://[::1]/, false"
  })
  void only_a_single_label_at_the_default_port_names_a_service(URI url, boolean expected) {
    assertThat(ServiceUrls.namesService(url.getScheme(), url.getHost(), url.getPort()))
        .isEqualTo(expected);
  }
}
