package io.paceline.dns.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.dns.ConsulVector;
import io.paceline.dns.RawQuery;
import io.paceline.testing.RandomSeed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Type;

/**
 * Fuzzes the server with random bytes and corrupted queries. The server must either drop each
 * packet or send a valid response that has the same ID and fits the size limit.
 */
class RandomPacketTest {
  private static final int PACKETS = 20_000;

  private final long seed = RandomSeed.next();
  private final SplittableRandom random = new SplittableRandom(seed);
  private final WireExchange server = DnsQueryFuzz.server();

  @Test
  void every_packet_is_dropped_or_answered_readably_and_within_its_size() {
    List<byte[]> corpus = corpus();
    int answered = 0;
    for (int i = 0; i < PACKETS; i++) {
      byte[] packet =
          random.nextInt(4) == 0
              ? randomBytes()
              : mutilated(corpus.get(random.nextInt(corpus.size())));
      answered += check(packet, random.nextBoolean()) ? 1 : 0;
    }
    // The generator is only useful if it produces a mix of valid and invalid packets.
    assertThat(answered).isGreaterThan(PACKETS / 4);
    assertThat(server.counters.malformed.sum()).isGreaterThan(PACKETS / 20);
    assertThat(server.counters.dropped.sum()).isGreaterThan(PACKETS / 50);
  }

  private boolean check(byte[] packet, boolean tcp) {
    try {
      return DnsQueryFuzz.check(server, packet, tcp);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ", packet " + Arrays.toString(packet), e);
    }
  }

  private static List<byte[]> corpus() {
    List<byte[]> corpus = new ArrayList<>();
    for (ConsulVector vector : ConsulVector.all()) {
      String[] words = vector.query().split(" ");
      corpus.add(RawQuery.of(words[0], Type.value(words[1])).build());
      corpus.add(
          RawQuery.of(words[0], Type.value(words[1]))
              .opt(
                  1232,
                  RawQuery.option(10, 1, 2, 3, 4, 5, 6, 7, 8),
                  RawQuery.option(8, 0, 1, 24, 0, 1, 2, 3),
                  RawQuery.option(11))
              .build());
    }
    String[] browsing = {
      "_services._dns-sd._udp",
      "_web._tcp",
      "A-n1._web._tcp",
      "_v2._sub._web._tcp",
      "b._dns-sd._udp"
    };
    for (String name : browsing) {
      corpus.add(RawQuery.of(name + ".service.consul", Type.PTR).opt(4096).build());
      corpus.add(RawQuery.of(name + ".service.consul", Type.ANY).build());
    }
    return corpus;
  }

  private byte[] randomBytes() {
    byte[] bytes = new byte[random.nextInt(600)];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Corrupts a packet with up to four flips, truncations, duplications or insertions. */
  private byte[] mutilated(byte[] packet) {
    byte[] result = packet.clone();
    for (int i = random.nextInt(5); i > 0; i--) {
      int at = random.nextInt(Math.max(1, result.length));
      result =
          switch (random.nextInt(6)) {
            case 0 -> Arrays.copyOf(result, at);
            case 1 -> Arrays.copyOf(result, result.length + random.nextInt(20));
            case 2 -> inserted(result, at);
            default -> flipped(result, at);
          };
    }
    return result;
  }

  private byte[] flipped(byte[] packet, int at) {
    if (packet.length > 0) {
      packet[at] = (byte) random.nextInt(256);
    }
    return packet;
  }

  private byte[] inserted(byte[] packet, int at) {
    byte[] longer = Arrays.copyOf(packet, packet.length + 1);
    if (packet.length > 0) {
      System.arraycopy(packet, at, longer, at + 1, packet.length - at);
      longer[at] = (byte) random.nextInt(256);
    }
    return longer;
  }
}
