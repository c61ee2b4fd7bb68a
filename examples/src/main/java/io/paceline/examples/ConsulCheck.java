package io.paceline.examples;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;

/** A convenience for the examples that need Consul. An application does not need it. */
final class ConsulCheck {
  private ConsulCheck() {}

  /** Exits with a hint if Consul isn't running. The library itself would keep retrying. */
  static void exitUnlessRunning() {
    String address = System.getenv().getOrDefault("CONSUL_HTTP_ADDR", "localhost:8500");
    URI server = URI.create(address.contains("://") ? address : "http://" + address);
    try {
      if (server.getPort() > 0) {
        new Socket(server.getHost(), server.getPort()).close();
      }
    } catch (IOException e) {
      System.err.printf(
          "This example needs Consul at %s:%s: run `consul agent -dev`, or set CONSUL_HTTP_ADDR.%n",
          server.getHost(), server.getPort());
      System.exit(1);
    }
  }
}
