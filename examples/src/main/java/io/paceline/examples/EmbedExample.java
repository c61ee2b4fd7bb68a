package io.paceline.examples;

import io.paceline.Paceline;
import io.paceline.catalog.selection.ServiceChooser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;

/** Registers "orders" and calls "web". */
public final class EmbedExample {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();

  private EmbedExample() {}

  /**
   * Reads the cluster's key from the working directory.
   *
   * @param args any members of the cluster
   */
  public static void main(String[] args) throws Exception {
    // region embed
    Path key = Path.of("cluster.key");
    try (Paceline paceline = Paceline.builder().join(args).keyFile(key).start()) {
      paceline.register("orders", 8080);

      ServiceChooser web = paceline.service("web");
      web.await(Duration.ofMinutes(1)); // until "web" has an instance
      String page = web.call(instance -> get(instance.uri("http")));
      System.out.println(page);
    }
    // endregion
  }

  private static String get(URI uri) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(10)).build();
    return HTTP.send(request, BodyHandlers.ofString()).body();
  }
}
