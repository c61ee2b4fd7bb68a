package io.paceline.dns;

/**
 * Response rate limiting (RRL) for UDP, which mitigates reflection attacks with forged source
 * addresses. Clients with a private address, over TCP or with a valid cookie are not limited.
 *
 * @param answersPerSecond to one network, a /24 of IPv4 or a /56 of IPv6; 0 for no limit. Each
 *     event loop counts separately. Lowering it sends busy clients without cookies to TCP
 * @param truncateEvery beyond the limit, every n-th response is truncated and the others are
 *     dropped (BIND: {@code slip}); 1 truncates all of them, 0 drops all
 */
public record RateLimitSettings(int answersPerSecond, int truncateEvery) {
  /**
   * 1,000 responses per second; all further ones are truncated. Real clients retry over TCP, and a
   * victim receives no more bytes than the attacker sends.
   */
  public static final RateLimitSettings DEFAULT = new RateLimitSettings(1_000, 1);

  /** No limit. */
  public static final RateLimitSettings NONE = new RateLimitSettings(0, 0);

  public RateLimitSettings {
    if (answersPerSecond < 0 || truncateEvery < 0) {
      throw new IllegalArgumentException(
          "answers per second ("
              + answersPerSecond
              + ") and truncate every ("
              + truncateEvery
              + ") must not be negative");
    }
  }
}
