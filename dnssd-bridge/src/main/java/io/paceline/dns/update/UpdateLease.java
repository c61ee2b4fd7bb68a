package io.paceline.dns.update;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.RegistryDraft;
import io.paceline.catalog.registry.ServiceRegistry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.GenericEDNSOption;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;

/**
 * The lifetime of the registrations of one update (RFC 9664). It is enforced by a TTL check, which
 * the registry times, stores and restores (ADR 47).
 *
 * <pre>
 * option 2 | length 4 or 8 | LEASE, seconds | KEY-LEASE, seconds (optional)
 * </pre>
 *
 * @param time empty if they do not expire
 * @param response the option with the granted time, if the client sent one
 */
record UpdateLease(Optional<Duration> time, List<EDNSOption> response) {
  static final int OPTION = 2;

  private static final int OPTION_HEADER_BYTES = 4;

  // The limits that the RFC recommends.
  private static final long SECONDS_MIN = 30;
  private static final long SECONDS_MAX = 24 * 60 * 60;

  /** DNS hides an expired instance at once. This is also the retry interval on a full disk. */
  private static final Duration DEREGISTER_AFTER = Duration.ofSeconds(1);

  static UpdateLease grant(@Nullable OPTRecord edns, Optional<Duration> byDefault) {
    List<EDNSOption> options = edns == null ? List.of() : edns.getOptions(OPTION);
    if (options.isEmpty()) {
      return new UpdateLease(byDefault, List.of());
    }
    ByteBuffer requested = ByteBuffer.wrap(options.get(0).toWire()).position(OPTION_HEADER_BYTES);
    int bytes = requested.remaining();
    if (options.size() > 1 || (bytes != Integer.BYTES && bytes != 2 * Integer.BYTES)) {
      throw new UpdateException(Rcode.FORMERR, "the lease option is malformed");
    }
    long usual = byDefault.map(Duration::toSeconds).orElse(SECONDS_MAX);
    long seconds = Integer.toUnsignedLong(requested.getInt());
    seconds = Math.max(seconds, Math.min(usual, SECONDS_MIN));
    seconds = Math.min(seconds, Math.max(usual, SECONDS_MAX));

    ByteBuffer granted = ByteBuffer.allocate(bytes);
    while (granted.hasRemaining()) {
      granted.putInt((int) seconds); // no KEY record is stored, so nothing outlasts the LEASE
    }
    return new UpdateLease(
        Optional.of(Duration.ofSeconds(seconds)),
        List.of(new GenericEDNSOption(OPTION, granted.array())));
  }

  /** Replaces the lease of a registration with this one. */
  void putOn(String id, RegistryDraft draft) {
    if (time.isEmpty()) {
      draft.removeCheck(id, checkId(id));
      return;
    }
    draft.putCheck(
        id,
        HealthCheck.ttl(time.get())
            .id(checkId(id))
            .name("DNS update lease")
            .initially(HealthStatus.PASSING)
            .deregisterAfter(DEREGISTER_AFTER)
            .build());
  }

  /**
   * Completes a committed {@link #putOn}, because the previous lease may just have expired. The new
   * check then inherits a critical status, and a deregistration may already be queued.
   *
   * @return fails if a registration no longer exists
   */
  CompletableFuture<Void> confirm(List<String> ids, ServiceRegistry registry) {
    if (time.isPresent()) {
      // A report fails only if its registration is gone, which is checked below.
      ids.forEach(id -> registry.report(id, checkId(id), CheckResult.PASSING));
    }
    return registry.change(
        draft -> {
          if (ids.stream().anyMatch(id -> draft.service(id).isEmpty())) {
            throw new IllegalStateException("an instance was deregistered during its renewal");
          }
          return null;
        });
  }

  private static String checkId(String id) {
    return "lease:" + id;
  }
}
