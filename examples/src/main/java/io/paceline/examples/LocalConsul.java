package io.paceline.examples;

import io.paceline.catalog.HostAndPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** The Consul server that the examples use. */
final class LocalConsul {
  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  private LocalConsul() {}

  /** Exits with a hint if Consul isn't running. The library itself would keep retrying. */
  static void require() {
    String address = System.getenv().getOrDefault("CONSUL_HTTP_ADDR", "localhost:8500");
    try (Socket socket = new Socket()) {
      int defaultPort =
          address.startsWith("https:") ? 443 : address.startsWith("http:") ? 80 : 8500;
      HostAndPort server =
          HostAndPort.parse(address.replaceAll("^https?://(.*@)?|/.*$", ""), defaultPort);
      socket.connect(new InetSocketAddress(server.host(), server.port()), CONNECT_TIMEOUT_MILLIS);
    } catch (IOException | IllegalArgumentException e) {
      System.err.printf(
          "This example needs Consul at %s: run `consul agent -dev`, or set CONSUL_HTTP_ADDR.%n",
          address.replaceFirst(".*@", ""));
      System.exit(1);
    }
  }
}
