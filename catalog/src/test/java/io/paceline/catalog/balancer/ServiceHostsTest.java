package io.paceline.catalog.balancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceHostsTest {
  private final ServiceHosts hosts =
      ServiceHosts.DEFAULT
          .withDomain("svc.example.com")
          .withDomain("EU.svc.example.com")
          .withAlias("Pay.svc.example.com", "payment service");

  @ParameterizedTest
  @CsvSource({
    "http://orders/, orders",
    "http://orders:80/, orders",
    "https://orders:443/, orders",
    "https://orders:80/,",
    "http://orders:8080/,",
    "http://orders./,",
    "http://example.org/,",
    "http://LocalHost/,",
    "http://10.0.0.1/,",
    "http://[::1]/,",
    "https://orders.SVC.example.com/, orders",
    "https://order.v2.svc.example.com/, order.v2",
    "https://orders.eu.svc.example.com/, orders",
    "https://orders.svc.example.com:8443/,",
    "https://svc.example.com/,",
    "https://othersvc.example.com/,",
    "https://pay.svc.example.com/, payment service"
  })
  void a_label_a_name_below_a_domain_or_an_alias_names_a_service_at_the_default_port(
      URI url, @Nullable String service) {
    assertThat(hosts.serviceOf(url.getScheme(), url.getHost(), url.getPort()))
        .isEqualTo(Optional.ofNullable(service));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "*.example.com", ".example.com", "example.com:443", "https://a"})
  void a_domain_and_an_alias_must_be_host_names(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> hosts.withDomain(text));
    assertThatIllegalArgumentException().isThrownBy(() -> hosts.withAlias(text, "orders"));
  }
}
