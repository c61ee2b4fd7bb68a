package io.paceline.probes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.catalog.internal.probe.HttpCheckRequest;
import io.paceline.testing.Promise;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests where a redirect leads, and which headers follow it. */
class HopTest {
  private static Hop first(String url) {
    Map<String, String> headers =
        Map.of("Host", "shop:80", "X-Key", "secret", "Content-Type", "text/plain");
    return Hop.first(new HttpCheckRequest("PUT", HttpCheckRequest.parse(url), headers, "body"));
  }

  /** Most rows are the examples of RFC 3986 section 5.4. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          g             | http://a/b/c/g
          g/            | http://a/b/c/g/
          //g           | http://g
          ?y            | http://a/b/c/d;p?y
          '#s'          | http://a/b/c/d;p?q
          g?y#s#t       | http://a/b/c/g?y
          .             | http://a/b/c/
          ..            | http://a/b/
          ../..         | http://a/
          ../../../../g | http://a/g
          /./g          | http://a/g
          /../g         | http://a/g
          ..g           | http://a/b/c/..g
          g?y/../x      | http://a/b/c/g?y/../x
          g//h          | http://a/b/c/g//h
          g[1]          | http://a/b/c/g%5B1%5D
          /ä b          | http://a/%E4%20b
          /Ã¤?Ã¤        | http://a/%C3%A4?%C3%A4
          HTTPS://g/../h | HTTPS://g/h
          """)
  void a_location_is_resolved_as_in_rfc_3986(String location, String url) {
    assertThat(first("http://a/b/c/d;p?q").next(302, location).request().uri()).hasToString(url);
  }

  @ParameterizedTest
  @ValueSource(strings = {"file:///etc/hosts", "mailto:a@b", "http:g", "//", "http://a:0/"})
  void a_location_must_be_an_http_url(String location) {
    assertThatIllegalArgumentException().isThrownBy(() -> first("http://a/").next(302, location));
  }

  @ParameterizedTest
  @Promise("T8")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          http://a  | /up                    | Content-Type Host X-Key
          http://a  | http://A.:81/          | Content-Type X-Key
          http://a  | https://a/             | Content-Type X-Key
          http://a  | https://shop/          | Content-Type X-Key
          http://a  | http://shop/ http://a/ | Content-Type X-Key
          http://a  | http://b/              | Content-Type
          http://a  | http://x.a/            | Content-Type
          http://a  | http://a@b/            | Content-Type
          http://a  | http://b/ /up          | Content-Type
          http://a  | http://b/ http://a/    | Content-Type
          https://a | http://a/              | Content-Type
          https://a | http://a/ https://a/   | Content-Type X-Key
          """)
  void credentials_go_only_to_the_defined_hosts_and_never_from_https_to_http(
      String url, String locations, String headers) {
    Hop hop = first(url);
    for (String location : locations.split(" ")) {
      hop = hop.next(307, location);
    }
    assertThat(new TreeSet<>(hop.request().headers().keySet())).containsExactly(headers.split(" "));
  }
}
