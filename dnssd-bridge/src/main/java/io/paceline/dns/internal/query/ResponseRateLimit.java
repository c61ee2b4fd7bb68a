package io.paceline.dns.internal.query;

import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.dns.DnsConfig;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements response rate limiting (RRL) to mitigate reflection attacks. Limits the number of UDP
 * responses per second to each network (an IPv4 /24 or IPv6 /56). Above the limit, the server sends
 * an empty response with TC=1 so that legitimate clients retry over TCP, which cannot be spoofed.
 * The caller exempts TCP queries. Confined to one event loop.
 *
 * <p>No addresses are stored. Networks are hashed into a fixed set of counters, so memory use is
 * constant. The hash is keyed to prevent attackers from crafting collisions. Networks that collide
 * by chance hit the limit slightly early.
 */
public final class ResponseRateLimit {

  private static final Logger log = LoggerFactory.getLogger(ResponseRateLimit.class);

  private static final InetAddress LOCALHOST = InetAddress.getLoopbackAddress();
  private static final int COUNTER_BITS = 14;
  private static final int COUNTERS = 1 << COUNTER_BITS;
  private static final int IPV4_NETWORK_BYTES = 3;
  private static final int IPV6_NETWORK_BYTES = 7;

  private final DnsConfig settings;
  private final long key;
  private final long[] seconds = new long[COUNTERS];
  private final int[] counts = new int[COUNTERS];
  private final RepeatFilter warnings = new RepeatFilter();

  /** Creates the rate limit, or returns null if the settings disable it. */
  public static @Nullable ResponseRateLimit of(DnsConfig settings, RandomGenerator random) {
    return settings.rateLimit() == 0 ? null : new ResponseRateLimit(settings, random);
  }

  private ResponseRateLimit(DnsConfig settings, RandomGenerator random) {
    this.settings = settings;
    this.key = random.nextLong() | 1;
  }

  /**
   * Returns whether an address is not routable on the internet: loopback, link-local, private IPv4
   * (RFC 1918), shared (RFC 6598: carrier-grade NAT, and pods in some clouds) or unique local IPv6
   * (RFC 4193).
   */
  static boolean isPrivate(InetAddress address) {
    // Check the common cases first, because isLoopbackAddress and getAddress allocate.
    if (address.equals(LOCALHOST)
        || (address instanceof Inet4Address && address.isSiteLocalAddress())) {
      return true;
    }
    if (address.isLoopbackAddress() || address.isLinkLocalAddress()) {
      return true;
    }
    byte[] bytes = address.getAddress();
    return bytes.length == 4
        ? bytes[0] == 100 && (bytes[1] & 0xc0) == 64 // 100.64.0.0/10
        : (bytes[0] & 0xfe) == 0xfc; // fc00::/7
  }

  /** Counts a response to the client and returns whether it is within the limit. */
  boolean tryTake(InetAddress client, long nowSeconds) {
    int counter = counterOf(client.getAddress());
    if (seconds[counter] != nowSeconds) {
      seconds[counter] = nowSeconds;
      counts[counter] = 0;
    }
    int beyond = ++counts[counter] - settings.rateLimit();
    if (beyond == 1) { // warn only for the first response over the limit
      warn(client, nowSeconds);
    }
    return beyond <= 0;
  }

  private void warn(InetAddress client, long nowSeconds) {
    if (warnings.isNew(TimeUnit.SECONDS.toNanos(nowSeconds))) {
      log.warn(
          "more than {} UDP responses per second to the network of {}; limiting them until it queries"
              + " less often or over TCP; if the queries are legitimate, raise the DNS rate limit",
          settings.rateLimit(),
          DisplayText.of(client));
    }
  }

  /**
   * Hashes the client's network by multiply-shift, which is universal for a random odd key
   * (Dietzfelbinger et al., "A Reliable Randomized Algorithm for the Closest-Pair Problem", 1997).
   */
  private int counterOf(byte[] address) {
    int bytes = address.length == 4 ? IPV4_NETWORK_BYTES : IPV6_NETWORK_BYTES;
    long network = bytes; // keeps IPv4 and IPv6 networks distinct
    for (int i = 0; i < bytes; i++) {
      network = (network << Byte.SIZE) | (address[i] & 0xff);
    }
    return (int) ((key * network) >>> (Long.SIZE - COUNTER_BITS));
  }
}
