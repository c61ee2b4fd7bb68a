package io.paceline.examples;

import io.paceline.Paceline;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

/** Registers "orders" and prints where "web" is. */
public final class EmbedExample {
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
      URI web = paceline.service("web").await(Duration.ofMinutes(1)).uri("http");
      System.out.println("web is at " + web);
    }
    // endregion
  }
}
