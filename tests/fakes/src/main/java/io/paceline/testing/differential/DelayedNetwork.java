package io.paceline.testing.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A network in which a server's address determines its round-trip time. Unlike a proxy, it also
 * delays the TCP handshake; {@code mirror.py} explains how.
 */
final class DelayedNetwork {
  static final String UNREACHABLE = "10.77.255.2";

  private DelayedNetwork() {}

  static void install(IsolatedHost host) throws IOException {
    try (InputStream script =
        requireNonNull(DelayedNetwork.class.getResourceAsStream("mirror.py"))) {
      String file = host.write("mirror.py", new String(script.readAllBytes(), UTF_8));
      host.start(RealProgram.PYTHON_CLIENTS.path().toString(), file).awaitOutput("ready");
    }
    host.ip("address add 10.77.0.1/16 dev mirror");
    host.ip("link set mirror txqueuelen 10000 up");
  }

  /**
   * Returns the address at which clients reach an instance with the given round-trip time. A time
   * of 0 uses plain loopback.
   */
  static String address(int instance, int roundTripMillis) {
    return roundTripMillis == 0
        ? "127.0.0.1"
        : "10.77." + roundTripMillis / 10 + "." + (instance + 2);
  }

  static InetSocketAddress bindAddress(int roundTripMillis, int port) {
    return new InetSocketAddress(roundTripMillis == 0 ? "127.0.0.1" : "10.77.0.1", port);
  }

  /**
   * Returns the kernel's count of accepted connections in this namespace, including connections
   * that carried no request.
   */
  static long acceptedConnections() throws IOException {
    List<List<String>> table =
        Files.readAllLines(Path.of("/proc/net/snmp")).stream()
            .filter(line -> line.startsWith("Tcp:"))
            .map(line -> List.of(line.split(" ")))
            .toList();
    return Long.parseLong(table.get(1).get(table.get(0).indexOf("PassiveOpens")));
  }
}
