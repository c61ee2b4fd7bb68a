package io.paceline.gossip.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.transport.SeedResolver.Found;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SeedResolverTest {
  private static final InetSocketAddress SELF =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 7946);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Faults faults = new Faults(SeedResolverTest.class);

  private SeedResolver resolver(Duration timeLimit, SeedProvider provider) {
    var providers = new SeedProviders(Map.of("provider", provider), SELF.getPort());
    return new SeedResolver("test", providers, () -> SELF, () -> SELF, faults, timeLimit);
  }

  private static CompletableFuture<Found> resolve(SeedResolver resolver, String seed) {
    CompletableFuture<Found> found = new CompletableFuture<>();
    resolver.resolve(seed, found::complete);
    return found;
  }

  @Test
  void a_provider_that_throws_is_counted_and_asked_again() {
    AtomicInteger calls = new AtomicInteger();
    SeedProvider failsOnce =
        self -> {
          if (calls.incrementAndGet() == 1) {
            throw new NoClassDefFoundError("driver");
          }
          return Arrays.asList("127.0.0.1", null, "a b", "127.0.0.1:1");
        };
    try (SeedResolver resolver = resolver(TIMEOUT, failsOnce)) {
      assertThat(resolve(resolver, "provider").join()).isEqualTo(Found.NOTHING);
      assertThat(resolve(resolver, "provider").join())
          .isEqualTo(new Found(List.of(new PeerAddress(SELF.getAddress(), 1)), true));
    }
    assertThat(faults.counts()).isEqualTo(Map.of("seed provider failed", 1L, "malformed seed", 2L));
  }

  @Test
  void a_name_of_this_host_makes_the_node_a_seed_although_it_is_bound_to_another_address() {
    InetSocketAddress bound = new InetSocketAddress("192.0.2.1", 7946);
    try (SeedResolver resolver =
        new SeedResolver("test", SeedProviders.NONE, () -> bound, () -> bound, faults, TIMEOUT)) {
      Found found = resolve(resolver, "127.0.1.1:7946").join();
      assertThat(found.local()).isTrue();
      assertThat(found.others()).as("a second process may listen there").hasSize(1);
      assertThat(resolve(resolver, "127.0.1.1:7947").join().local()).isFalse();
    }
  }

  @Test
  void a_provider_that_hangs_occupies_one_thread_and_delays_no_other_seed() {
    Semaphore gate = new Semaphore(0);
    SeedProvider stuck =
        self -> {
          gate.acquireUninterruptibly();
          return List.of();
        };
    try (SeedResolver resolver = resolver(TIMEOUT.multipliedBy(2), stuck)) {
      IntStream.range(0, 20).forEach(i -> resolve(resolver, "provider"));
      assertThat(resolve(resolver, "127.0.0.1:1")).succeedsWithin(TIMEOUT);
      await().until(() -> gate.getQueueLength() == 1);
      gate.release();
    }
  }

  @Test
  void at_the_time_limit_a_call_fails_and_is_interrupted() {
    CountDownLatch interrupted = new CountDownLatch(1);
    SeedProvider slow =
        self -> {
          try {
            new CountDownLatch(1).await();
          } finally {
            interrupted.countDown();
          }
          return List.of("127.0.0.1");
        };
    try (SeedResolver resolver = resolver(Duration.ofMillis(100), slow)) {
      // Retry, because on a busy host the time limit may expire before the provider is even called.
      await()
          .until(
              () ->
                  resolve(resolver, "provider").join().equals(Found.NOTHING)
                      && interrupted.getCount() == 0);
    }
    assertThat(faults.counts()).containsKey("seed provider failed");
  }

  @Test
  void of_thousands_of_addresses_a_different_part_is_used_each_time() {
    List<String> many = IntStream.range(10_000, 60_000).mapToObj(p -> "127.0.0.1:" + p).toList();
    try (SeedResolver resolver = resolver(TIMEOUT, self -> many)) {
      assertThat(resolve(resolver, "provider").join().others())
          .hasSize(SeedResolver.MAX_ADDRESSES)
          .isNotEqualTo(resolve(resolver, "provider").join().others());
    }
    assertThat(faults.counts()).containsEntry("too many seeds", 2L);
  }

  @Test
  @SuppressWarnings("AddressSelection") // the test covers both IPv4 and IPv6
  void a_member_bound_to_one_address_family_ignores_the_other_one_of_a_name() throws Exception {
    InetAddress ipv4 = InetAddress.getByName("127.0.0.1");
    InetAddress ipv6 = InetAddress.getByName("::1");
    List<InetAddress> localhost = List.of(ipv4, ipv6);

    assertThat(SeedResolver.usable(localhost, ipv4)).containsExactly(ipv4);
    assertThat(SeedResolver.usable(localhost, InetAddress.getByName("10.0.0.1")))
        .containsExactly(ipv4);
    assertThat(SeedResolver.usable(localhost, ipv6)).containsExactly(ipv6);
    assertThat(SeedResolver.usable(localhost, InetAddress.getByName("::"))).isEqualTo(localhost);
  }
}
