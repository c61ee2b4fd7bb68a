package io.paceline.dns.internal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.sun.management.ThreadMXBean;
import io.paceline.catalog.ServiceInstance;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.testing.Interop;
import io.paceline.testing.fakes.FakeSource;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Type;

/**
 * Tests UDP batching. {@code DnsServerTest} verifies that the batched transport gives the same
 * responses as the others.
 */
@Interop
class BatchedUdpHandlerTest {
  private static final int TIMEOUT_MILLIS = 20_000;

  /**
   * If batching were unavailable, the per-transport tests would silently skip the batched
   * transport.
   */
  @Test
  void batching_is_used_if_jna_is_present() {
    assertThat(NettyTransport.best().isBatched()).isTrue();
  }

  @Test
  void short_time_slices_keep_the_threads_nice_value() throws Exception {
    String kernel = System.getProperty("os.version").replaceFirst("(\\d+\\.\\d+).*", "$1.1");
    Path thread = Path.of("/proc/thread-self");
    assumeThat(Runtime.Version.parse(kernel)).isGreaterThan(Runtime.Version.parse("6.12"));
    assumeThat(thread.resolve("sched")).exists();
    var scheduling =
        new FutureTask<>(
            () -> {
              String id = thread.toRealPath().getFileName().toString();
              new ProcessBuilder("renice", "19", id).start().waitFor();
              LinuxCalls.requestShortTimeSlices();
              return Files.readString(thread.resolve("sched")).replace(" ", "");
            });
    new Thread(scheduling).start();
    assertThat(scheduling.get().lines()).contains("se.slice:100000", "prio:139");
  }

  /** Measures the server thread's allocations from socket read to socket write. */
  @Test
  void datagram_is_answered_without_allocating() throws IOException {
    var catalog = new FakeSource().node("n1", "10.0.0.1", Map.of());
    catalog.instance(ServiceInstance.builder("web").id("i1").node("n1").port(80));
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var config = DnsConfig.builder().bind(address).build();
    long fewest = Long.MAX_VALUE;
    try (UnicastServer server =
            UnicastServer.start(config, DnsLimits.DEFAULT.withEventLoops(1), catalog.front());
        DatagramSocket client = new DatagramSocket()) {
      client.setSoTimeout(TIMEOUT_MILLIS);
      client.connect(server.address());
      resolve(client, 20_000); // JIT warm-up
      for (int round = 0; round < 20; round++) {
        long before = allocatedBytes();
        resolve(client, 1_000);
        fewest = Math.min(fewest, allocatedBytes() - before);
      }
    }
    assertThat(fewest).as("bytes for 1,000 responses").isLessThan(1_000);
  }

  private static void resolve(DatagramSocket client, int times) throws IOException {
    byte[] query = WireExchange.query("_web._tcp.service.consul", Type.SRV, 1_232);
    var response = new DatagramPacket(new byte[1_500], 1_500);
    for (int i = 0; i < times; i++) {
      client.send(new DatagramPacket(query, query.length));
      client.receive(response);
    }
  }

  private static long allocatedBytes() {
    long thread =
        Thread.getAllStackTraces().keySet().stream()
            .filter(each -> each.getName().startsWith("paceline-dns"))
            .findFirst()
            .orElseThrow()
            .getId();
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getThreadAllocatedBytes(thread);
  }
}
