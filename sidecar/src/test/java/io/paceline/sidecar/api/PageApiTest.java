package io.paceline.sidecar.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import io.paceline.testing.Promise;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PageApiTest {
  private final Router router = router();

  private static Router router() {
    Router.Builder routes = Router.builder();
    PageApi.addTo(routes);
    return routes.build();
  }

  private HttpReply get(String path) {
    HttpCall call = HttpCall.of("GET", path, "", Map.of(), Bytes.EMPTY);
    return router.handle(call).toCompletableFuture().join();
  }

  @Test
  @Promise("T9")
  void page_is_served_at_the_usual_paths() {
    assertThat(get("/").headers()).containsEntry("Location", "/ui/");
    assertThat(get("/ui").headers()).containsEntry("Location", "/ui/");
    HttpReply page = get("/ui/");
    assertThat(page.body().utf8()).contains("<title>Paceline</title>");
    assertThat(page.headers().get("Content-Security-Policy"))
        .contains(
            "default-src 'none'",
            "connect-src 'self'",
            "frame-ancestors 'none'",
            "trusted-types 'none'")
        .doesNotContain("unsafe");
  }

  @Test
  void every_linked_style_sheet_is_served() {
    Matcher links =
        Pattern.compile("stylesheet\" href=\"(.*?)\"").matcher(get("/ui/").body().utf8());
    assertThat(links.results().map(link -> link.group(1)))
        .isNotEmpty()
        .allSatisfy(
            name ->
                assertThat(get("/ui/" + name).headers())
                    .containsEntry("Content-Type", "text/css; charset=utf-8"));
  }

  /** Runs the page's JavaScript regex in Java, where it has the same meaning. */
  @Test
  @Promise("H1")
  void page_replaces_the_characters_that_terminal_and_log_replace() {
    Matcher unsafe = Pattern.compile("UNSAFE = /(.*)/gu;").matcher(get("/ui/dom.js").body().utf8());
    assertThat(unsafe.find()).isTrue();
    Predicate<String> replaced = Pattern.compile(unsafe.group(1)).asMatchPredicate();
    IntStream differences =
        IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
            .filter(
                c -> {
                  boolean kept = c == '\t' || c == '\n' || c == '\r' || DisplayText.isSafe(c);
                  return replaced.test(Character.toString(c)) == kept;
                });
    assertThat(differences.mapToObj("U+%04X"::formatted)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/ui/../ui/main.js", "/ui/none.js", "/ui/sub/main.js", "/ui/main.class", "/zork"})
  void other_paths_serve_no_file(String path) {
    assertThat(get(path).status()).isEqualTo(404);
  }
}
