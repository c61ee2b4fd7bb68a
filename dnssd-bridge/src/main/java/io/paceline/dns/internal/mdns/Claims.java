package io.paceline.dns.internal.mdns;

import io.paceline.catalog.Bytes;
import io.paceline.dns.internal.records.Labels;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/**
 * Tracks the names that a responder claims on its link and resolves conflicts with other responders
 * (RFC 6762 sections 8 and 9). This class does no I/O. Not thread-safe.
 */
final class Claims {
  private static final Logger log = LoggerFactory.getLogger(Claims.class);

  private static final int TIE_LOST_MILLIS = 1_000;

  // Section 8.1: after 15 conflicts in 10 s, each attempt waits for 5 s.
  private static final int MAX_CONFLICTS = 15;
  private static final int CONFLICT_PERIOD_MILLIS = 10_000;
  private static final int BACKOFF_MILLIS = 5_000;

  private final RandomGenerator random;
  private final Map<Name, Claim> byPublication = new LinkedHashMap<>();
  private final Map<Name, Claim> byName = new HashMap<>();
  private final RateWindow conflicts = new RateWindow(MAX_CONFLICTS, CONFLICT_PERIOD_MILLIS);
  private long backoffUntil;
  private Set<Bytes> hostAddresses = Set.of();

  Claims(RandomGenerator random) {
    this.random = random;
  }

  Collection<Claim> all() {
    return byPublication.values();
  }

  /** Returns the claim currently using the given name, or null if there is none. */
  @Nullable Claim at(Name name) {
    return byName.get(name);
  }

  /**
   * Replaces the publications. New publications start probing together, so that they can share
   * packets.
   */
  void publish(long now, Collection<Publication> publications, Set<Bytes> hostAddresses) {
    this.hostAddresses = hostAddresses;
    Map<Name, Publication> wanted = new LinkedHashMap<>();
    publications.forEach(publication -> wanted.putIfAbsent(publication.name(), publication));
    byPublication.keySet().retainAll(wanted.keySet());
    byName.values().removeIf(claim -> !byPublication.containsKey(claim.publication().name()));

    long firstProbe = firstProbe(now);
    for (Publication publication : wanted.values()) {
      byPublication
          .computeIfAbsent(publication.name(), _ -> index(new Claim(publication, firstProbe)))
          .update(publication);
    }
  }

  private Claim index(Claim claim) {
    while (byName.putIfAbsent(claim.name(), claim) != null) {
      claim.rename();
    }
    return claim;
  }

  /** Updates the records of all claims to reflect any renames. */
  void resolve(long now) {
    all().forEach(claim -> claim.resolve(now, this::nameOnLink));
  }

  private Name nameOnLink(Name published) {
    Claim claim = byPublication.get(published);
    return claim == null ? published : claim.name();
  }

  void restartAll(long now) {
    long firstProbe = firstProbe(now);
    all().forEach(claim -> claim.restart(firstProbe));
  }

  /**
   * Returns the claim for an instance's SRV target if that name may still belong to another host,
   * or null otherwise.
   */
  @Nullable Claim unverifiedTarget(Claim instance) {
    for (LinkRecord record : instance.uniqueRecords()) {
      Claim host = byName.get(record.target());
      if (host != null && Publication.isHost(host.name()) && !host.isEstablished()) {
        return host;
      }
    }
    return null;
  }

  /** Handles another host's probe for a name (section 8.2). */
  void onProbe(long now, Name name, List<LinkRecord> proposal) {
    Claim claim = byName.get(name);
    if (claim != null
        && !claim.isEstablished()
        && !proposal.stream().allMatch(record -> isConsistent(claim, record))
        && claim.losesTo(proposal)) {
      claim.restart(Math.max(claim.deadline(), now + TIE_LOST_MILLIS));
    }
  }

  /**
   * Returns whether a received record conflicts with a claim. During probing, any record type can
   * conflict (section 8.1). Once the claim is established, only the types we publish are considered
   * (section 9).
   */
  boolean conflicts(Claim claim, LinkRecord received) {
    if (isConsistent(claim, received)) {
      return false;
    }
    return claim.isEstablished()
        ? claim.uniqueRecords().stream().anyMatch(claimed -> claimed.type() == received.type())
        : claim.isProbing();
  }

  /**
   * Returns whether a record agrees with our claim. NSEC records always agree, because they are
   * derived from other records.
   */
  private boolean isConsistent(Claim claim, LinkRecord received) {
    return received.type() == Type.NSEC
        || claim.records().contains(received)
        || isHostAddress(received);
  }

  /** Returns whether a record contains one of this host's addresses on any link (section 14). */
  boolean isHostAddress(LinkRecord record) {
    return record.isAddress() && hostAddresses.contains(record.data());
  }

  /**
   * Handles a conflict by reprobing the name if it was established, or by picking a new name if it
   * was still being probed.
   */
  void onConflict(long now, Claim claim) {
    conflicts.add(now);
    boolean backingOff = now < backoffUntil;
    if (backingOff || conflicts.isFull(now)) {
      backoffUntil = now + CONFLICT_PERIOD_MILLIS;
      if (!backingOff) {
        log.error(
            "too many mDNS name conflicts, most recently for {}; probing every 5 s; look for a host on the link that claims every name, or for a reflector that echoes packets",
            claim.name());
      }
    }
    if (claim.isProbing()) {
      if (!claim.isRenamed()) {
        log.warn(
            "the mDNS name \"{}\" is already used on the link; appending a number to it; to avoid that, rename one of the two",
            String.join(".", Labels.before(claim.name(), Name.root)));
      }
      byName.remove(claim.name());
      claim.rename();
      index(claim);
    }
    claim.restart(firstProbe(now));
  }

  private long firstProbe(long now) {
    return now
        + (now < backoffUntil ? BACKOFF_MILLIS : random.nextInt(Claim.PROBE_INTERVAL_MILLIS));
  }
}
