package io.paceline.dns.internal.mdns;

import static io.paceline.dns.internal.mdns.VirtualLink.flagged;
import static io.paceline.dns.internal.mdns.VirtualLink.query;
import static io.paceline.dns.internal.mdns.VirtualLink.source;
import static io.paceline.dns.internal.mdns.VirtualLink.web;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.dns.internal.mdns.VirtualLink.Host;
import io.paceline.dns.internal.mdns.VirtualLink.Sent;
import io.paceline.testing.Randomized;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.xbill.DNS.Flags;

/** Tests responders with random input. */
class RandomLinkTest {
  @Randomized(rounds = 10, budgetSeconds = 1)
  void hosts_that_want_the_same_names_end_with_different_ones_and_fall_silent(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    VirtualLink link = new VirtualLink(random.nextLong());
    List<Host> hosts = new ArrayList<>();
    for (int i = random.nextInt(2, 7); i > 0; i--) {
      Host host = link.add("h", "10.9.0." + i);
      host.publish(web("Shop").port(random.nextInt(1, 3)).build());
      hosts.add(host);
      link.run(random.nextBoolean() ? 0 : random.nextInt(1_200));
    }
    link.run(120_000);
    assertThat(hosts).flatMap(Host::names).hasSize(2 * hosts.size()).doesNotHaveDuplicates();
    assertThat(link.run(10_000_000)).isEmpty();
  }

  /**
   * In addition to the assertions here, the link validates the format and size of every packet
   * sent.
   */
  @Randomized(rounds = 10, budgetSeconds = 5)
  void corrupted_and_replayed_packets_during_changes_leave_publishing_alive(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    VirtualLink link = new VirtualLink(random.nextLong());
    Host host = link.add("h", "10.9.0.1", "fd00::1");
    List<byte[]> corpus = new ArrayList<>();
    corpus.add(query("_web._tcp.local. PTR", "h.local. A QU").toWire());
    corpus.add(flagged(query("i0._web._tcp.local. ANY"), Flags.TC).toWire());
    int malformed = 0;
    for (int step = 0; step < 1_000; step++) {
      if (step % 100 == 0) {
        host.publish(randomInstances(random));
      }
      byte[] packet = corpus.get(random.nextInt(random.nextBoolean() ? 2 : corpus.size()));
      malformed += link.receive(randomSource(random), LinkFlood.corrupted(packet, random)) ? 0 : 1;
      link.run(random.nextInt(200)).forEach(sent -> corpus.add(sent.bytes()));
    }
    host.publish(web("Last").build());
    link.run(120_000);
    assertThat(host.responder.nextDeadline()).isEqualTo(MdnsResponder.NEVER);
    assertThat(host.names()).hasSize(2).contains("Last");
    link.receive(source("10.9.0.7", 5353), query("_web._tcp.local. PTR"));
    assertThat(link.run(120)).flatMap(Sent::answers).hasSize(1);
    assertThat(malformed).as("malformed of 1,000 packets").isBetween(100, 900);
  }

  private static ServiceInstance[] randomInstances(SplittableRandom random) {
    return IntStream.range(0, random.nextInt(5))
        .mapToObj(i -> web("i" + i).port(random.nextInt(1, 3)).tags("t" + random.nextInt(2)))
        .map(instance -> instance.node("n" + random.nextInt(1, 3)).build())
        .toArray(ServiceInstance[]::new);
  }

  private static PacketSource randomSource(SplittableRandom random) {
    PacketSource from = source("10.9.0." + random.nextInt(4), random.nextInt(4) > 0 ? 5353 : 53);
    return new PacketSource(
        from.address(), random.nextInt(8) > 0 ? from.local() : null, random.nextInt(8) == 0);
  }
}
