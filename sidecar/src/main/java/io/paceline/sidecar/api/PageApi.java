package io.paceline.sidecar.api;

import io.paceline.catalog.Bytes;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the web UI's static files under {@code /ui/}. The files contain no cluster data; the UI
 * fetches it from the API like any other client.
 */
public final class PageApi {
  private static final String FILES = "/io/paceline/sidecar/ui/";

  /** Matches file names with no slash and exactly one dot, which prevents path traversal. */
  private static final Pattern NAME = Pattern.compile("[a-z]+\\.(html|css|js|svg)");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "svg", "image/svg+xml");

  /**
   * The content security policy, which restricts resources and connections to this origin, and
   * forbids framing and parsing text as markup. The browser enforces these rules even if the page
   * has a bug.
   */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types 'none'";

  /**
   * A cache of file contents. Reading from the jar is too slow to do on every unauthenticated
   * request.
   */
  private static final Map<String, Bytes> READ = new ConcurrentHashMap<>();

  private PageApi() {}

  public static void addTo(Router.Builder routes) {
    routes
        .get("/", Permission.NONE, _ -> page())
        .get("/ui", Permission.NONE, _ -> page())
        .get("/ui/", Permission.NONE, call -> CompletableFuture.completedStage(file(call)));
  }

  private static CompletionStage<HttpReply> page() {
    HttpReply there =
        HttpReply.text(307, "the web page is at /ui/\n").withHeader("Location", "/ui/");
    return CompletableFuture.completedStage(there);
  }

  private static HttpReply file(HttpCall call) {
    String name = call.rest().isEmpty() ? "index.html" : call.rest();
    Matcher known = NAME.matcher(name);
    if (!known.matches()) {
      throw new HttpProblem(404, "the web page has no such file");
    }
    return HttpReply.of(200, Map.of("Content-Type", TYPES.get(known.group(1))), contents(name))
        .withHeader("Cache-Control", "no-cache") // the files may change when the agent is upgraded
        .withHeader("Content-Security-Policy", POLICY)
        .withHeader("Cross-Origin-Opener-Policy", "same-origin")
        .withHeader("Cross-Origin-Resource-Policy", "same-origin")
        .withHeader("Referrer-Policy", "no-referrer")
        .withHeader("X-Content-Type-Options", "nosniff");
  }

  private static Bytes contents(String name) {
    return READ.computeIfAbsent(name, PageApi::read);
  }

  private static Bytes read(String name) {
    try (InputStream file = PageApi.class.getResourceAsStream(FILES + name)) {
      if (file == null) {
        throw new HttpProblem(404, "the web page has no such file");
      }
      return Bytes.wrap(file.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
