package io.paceline.http.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.http.internal.access.AuditLog;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.access.Permissions;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RouterTest {
  private final Router router =
      Router.builder()
          .get("/healthz", Permission.NONE, call -> echo("ok", call))
          .get("/v1/things", Permission.READ, call -> echo("things", call))
          .get("/v1/thing/", Permission.READ, call -> echo("thing", call))
          .put("/v1/thing/register", Permission.OPERATE, call -> echo("register", call))
          .get(
              "/v1/throws",
              Permission.READ,
              call -> fail(new IllegalStateException("secret detail")))
          .get(
              "/v1/refuses",
              Permission.READ,
              call -> fail(new IllegalArgumentException("port (-1) must be 0")))
          .get(
              "/v1/late",
              Permission.READ,
              call -> CompletableFuture.failedStage(new HttpProblem(409, "taken")))
          .build();

  @Test
  void whole_paths_win_over_prefixes() {
    assertThat(body("PUT", "/v1/thing/register")).isEqualTo("register:");
    assertThat(body("GET", "/v1/things")).isEqualTo("things:");
  }

  @Test
  void prefix_route_matches_the_rest_of_the_path_including_slashes() {
    assertThat(body("GET", "/v1/thing/a/b c")).isEqualTo("thing:a/b c");
    assertThat(body("GET", "/v1/thing/")).isEqualTo("thing:");
  }

  @Test
  void unknown_path_is_404_with_a_sentence() {
    for (String path : new String[] {"/v1/nope", "/v1/", "/", "", "/v1/thing", "/v1/things/x"}) {
      HttpReply reply = reply("GET", path);
      assertThat(reply.status()).as(path).isEqualTo(404);
      assertThat(reply.body().utf8()).startsWith("Invalid URL path");
    }
  }

  @Test
  void wrong_method_is_405_and_names_the_right_one() {
    HttpReply reply = reply("POST", "/v1/thing/register");
    assertThat(reply.status()).isEqualTo(405);
    assertThat(reply.headers()).containsEntry("Allow", "OPTIONS,PUT");
    assertThat(reply.body().utf8()).isEqualTo("method POST not allowed");
  }

  @Test
  void only_routes_that_need_no_token_accept_head() {
    assertThat(reply("HEAD", "/healthz").status()).isEqualTo(200);
    assertThat(reply("OPTIONS", "/healthz").headers()).containsEntry("Allow", "OPTIONS,GET,HEAD");
    assertThat(reply("HEAD", "/v1/things").status()).isEqualTo(405);
  }

  @Test
  void options_lists_the_allowed_method() {
    HttpReply reply = reply("OPTIONS", "/v1/things");
    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.headers()).containsEntry("Allow", "OPTIONS,GET");
  }

  @Test
  void handler_that_throws_is_500_without_internal_details() {
    HttpReply reply = reply("GET", "/v1/throws");
    assertThat(reply.status()).isEqualTo(500);
    assertThat(reply.body().utf8()).doesNotContain("secret");
  }

  @Test
  void invalid_argument_is_400_with_the_message() {
    HttpReply reply = reply("GET", "/v1/refuses");
    assertThat(reply.status()).isEqualTo(400);
    assertThat(reply.body().utf8()).isEqualTo("port (-1) must be 0");
  }

  @Test
  void asynchronous_failure_gets_a_response_too() {
    HttpReply reply = reply("GET", "/v1/late");
    assertThat(reply.status()).isEqualTo(409);
    assertThat(reply.body().utf8()).isEqualTo("taken");
  }

  @Test
  void two_routes_for_one_path_are_a_bug() {
    Router.Builder routes = Router.builder().get("/a", Permission.READ, call -> echo("a", call));
    assertThatThrownBy(() -> routes.put("/a", Permission.OPERATE, call -> echo("b", call)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("/a");
  }

  private String body(String method, String path) {
    return reply(method, path).body().utf8();
  }

  private HttpReply reply(String method, String path) {
    return router
        .handle(HttpCall.of(method, path, "", Map.of(), Bytes.EMPTY))
        .toCompletableFuture()
        .join();
  }

  private static CompletableFuture<HttpReply> echo(String route, HttpCall call) {
    return CompletableFuture.completedFuture(HttpReply.text(200, route + ":" + call.rest()));
  }

  private static CompletableFuture<HttpReply> fail(RuntimeException failure) {
    throw failure;
  }

  @Test
  void handler_does_not_run_for_a_client_without_the_permission_of_its_route() {
    HttpCaller reader =
        new HttpCaller(
            name -> null,
            token -> false,
            Identity.ofToken("r", Permissions.parse("read")),
            AuditLog.NONE);
    HttpCall call = HttpCall.of("PUT", "/v1/thing/register", "", Map.of(), Bytes.EMPTY, reader);
    HttpReply reply = router.handle(call).toCompletableFuture().join();
    assertThat(reply.status()).isEqualTo(403);
    assertThat(reply.body().utf8())
        .isEqualTo("Permission denied: token r lacks the operate permission");
  }

  @Test
  void only_a_write_waits_until_its_change_is_visible() {
    CompletableFuture<Void> visible = new CompletableFuture<>();
    Router routes =
        Router.builder()
            .afterWrite(() -> visible)
            .write("/write", Permission.OPERATE, call -> echo("write", call))
            .put("/put", Permission.OPERATE, call -> echo("put", call))
            .build();
    var write = routes.handle(HttpCall.of("PUT", "/write", "", Map.of(), Bytes.EMPTY));
    assertThat(routes.handle(HttpCall.of("PUT", "/put", "", Map.of(), Bytes.EMPTY))).isCompleted();
    assertThat(write).isNotDone();
    visible.complete(null);
    assertThat(write).isCompleted();
  }
}
