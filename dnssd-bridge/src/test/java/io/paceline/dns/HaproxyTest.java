package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.internal.server.UnicastServer;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.fakes.FakeSource;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests HAProxy's {@code server-template} directive, which populates a backend from SRV records.
 */
@Interop
class HaproxyTest {
  private final FakeSource catalog = new FakeSource().node("n1", "127.0.0.1", Map.of());

  @TempDir Path folder;

  private static InstanceBuilder web(int port, int weight) {
    return InstanceBuilder.of("web")
        .id("web-" + port)
        .node("n1")
        .address("127.0.0." + port % 200)
        .port(port)
        .weights(Weights.of(weight, 1));
  }

  @Test
  void servers_appear_with_their_weight_and_disappear() throws Exception {
    var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    catalog.instance(web(9_001, 256)).instance(web(9_002, 512));
    try (UnicastServer server =
        UnicastServer.start(DnsConfig.builder().bind(bind).build(), catalog.serviceCatalog())) {
      Process haproxy = start(server.address().getPort());
      try {
        awaitServers(List.of("9001 1", "9002 2"));
        catalog.instance(web(9_003, 256));
        awaitServers(List.of("9001 1", "9002 2", "9003 1"));
        catalog.remove(web(9_001, 256).build());
        awaitServers(List.of("9002 2", "9003 1"));
        // Three instances at one address share one target and one additional record.
        catalog.remove(web(9_002, 512).build()).remove(web(9_003, 256).build());
        IntStream.range(9_011, 9_014)
            .forEach(port -> catalog.instance(web(port, 256).address("127.0.0.7")));
        awaitServers(List.of("9011 1", "9012 1", "9013 1"));
        assertThat(server.counters().failures.sum()).isZero();
      } finally {
        haproxy.destroyForcibly();
      }
    }
  }

  @Test
  void servers_of_a_service_with_500_instances_stay_while_the_catalog_does() throws Exception {
    var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    IntStream.range(9_001, 9_501).forEach(port -> catalog.instance(web(port, 1)));
    try (UnicastServer server =
        UnicastServer.start(DnsConfig.builder().bind(bind).build(), catalog.serviceCatalog())) {
      Process haproxy = start(server.address().getPort());
      try {
        Awaitility.await()
            .ignoreExceptionsInstanceOf(IOException.class)
            .until(() -> servers().size() == 100);
        List<String> found = servers();
        long queries = server.counters().udpQueries.sum();
        Awaitility.await().until(() -> server.counters().udpQueries.sum() > queries + 10);
        assertThat(servers()).isEqualTo(found);
        assertThat(Files.readString(folder.resolve("haproxy.log"))).doesNotContain("DOWN");
      } finally {
        haproxy.destroyForcibly();
      }
    }
  }

  @Test
  void all_instances_of_one_host_are_used_although_its_address_fits_only_a_few_times()
      throws Exception {
    var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    IntStream.range(9_001, 9_010)
        .forEach(port -> catalog.instance(web(port, 256).address("127.0.0.7")));
    try (UnicastServer server =
        UnicastServer.start(DnsConfig.builder().bind(bind).build(), catalog.serviceCatalog())) {
      Process haproxy = start(server.address().getPort(), 512, "resolve-opts allow-dup-ip");
      try {
        awaitServers(IntStream.range(9_001, 9_010).mapToObj(port -> port + " 1").toList());
      } finally {
        haproxy.destroyForcibly();
      }
    }
  }

  private Process start(int dnsPort) throws IOException {
    return start(dnsPort, 8_192, "");
  }

  private Process start(int dnsPort, int maxPayloadBytes, String options) throws IOException {
    Path config = folder.resolve("haproxy.cfg");
    Files.writeString(
        config,
        """
        global
          stats socket %s level admin
        defaults
          mode tcp
          timeout connect 1s
          timeout client 1s
          timeout server 1s
        resolvers paceline
          nameserver paceline 127.0.0.1:%d
          accepted_payload_size %d
          timeout resolve 100ms
          timeout retry 100ms
          hold valid 100ms
          hold obsolete 100ms
          hold nx 100ms
        backend web
          server-template web 200 _web._tcp.service.consul resolvers paceline init-addr none %s
        """
            .formatted(folder.resolve("stats"), dnsPort, maxPayloadBytes, options));
    File log = folder.resolve("haproxy.log").toFile();
    return new ProcessBuilder(RealProgram.HAPROXY.path().toString(), "-db", "-f", config.toString())
        .redirectErrorStream(true)
        .redirectOutput(log)
        .start();
  }

  private void awaitServers(List<String> expected) {
    Awaitility.await()
        .ignoreExceptionsInstanceOf(IOException.class) // the stats socket may not exist yet
        .untilAsserted(() -> assertThat(servers()).isEqualTo(expected));
  }

  /** Returns the port and weight of each server that is up. */
  private List<String> servers() throws IOException {
    return runCommand("show servers state web\n")
        .lines()
        .map(line -> line.split(" "))
        .filter(columns -> columns.length > 18 && columns[4].startsWith("127.0.0."))
        .filter(columns -> columns[5].equals("2")) // state 2 means running
        .map(columns -> columns[18] + " " + columns[7])
        .sorted()
        .toList();
  }

  private String runCommand(String command) throws IOException {
    try (SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      socket.connect(UnixDomainSocketAddress.of(folder.resolve("stats")));
      socket.write(ByteBuffer.wrap(command.getBytes(StandardCharsets.US_ASCII)));
      ByteBuffer response = ByteBuffer.allocate(1 << 18);
      while (socket.read(response) >= 0) {
        assertThat(response.hasRemaining()).isTrue();
      }
      return new String(response.array(), 0, response.position(), StandardCharsets.US_ASCII);
    }
  }
}
