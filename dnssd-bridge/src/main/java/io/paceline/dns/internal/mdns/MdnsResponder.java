package io.paceline.dns.internal.mdns;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/**
 * The multicast DNS responder for a single link (RFC 6762). It is a state machine with no socket,
 * clock or thread of its own, and it does not store other hosts' records.
 *
 * <p>Callers pass in the current time, in milliseconds since an arbitrary origin. After each input,
 * the caller must schedule {@link #onDeadline} for {@link #nextDeadline}, which may already be due.
 * Not thread-safe.
 */
final class MdnsResponder {
  static final long NEVER = Long.MAX_VALUE;

  private final MdnsOutbox outbox;
  private final Claims claims;
  private final MulticastSender sender;
  private final MdnsQueries queries;

  /** Records that other hosts may have cached. A goodbye must eventually be sent for each. */
  private final Set<LinkRecord> cached = new LinkedHashSet<>();

  private Map<Name, Name> established = Map.of();

  MdnsResponder(MdnsOutbox outbox, RandomGenerator random) {
    this.outbox = outbox;
    claims = new Claims(random);
    sender = new MulticastSender(outbox);
    queries = new MdnsQueries(sender, random);
  }

  /** Returns an immutable map from requested to actual names, for successfully probed names. */
  Map<Name, Name> established() {
    return established;
  }

  /**
   * Replaces the published records. Goodbye packets are sent before this returns.
   *
   * @param hostAddresses this host's addresses on all of its links, which may be bridged
   */
  void publish(long now, Collection<Publication> publications, Set<Bytes> hostAddresses) {
    claims.publish(now, publications, hostAddresses);
    refresh(now);
  }

  /** Probes all names again, because the interface may be on another link now (section 8). */
  void onLinkChange(long now) {
    claims.restartAll(now);
    refresh(now);
  }

  void onMessage(long now, PacketSource from, MdnsMessage message) {
    if (!message.isStandard() || (from.direct() && !from.isInSubnet())) {
      return;
    }
    if (!message.has(MdnsMessage.RESPONSE)) {
      if (!from.isLegacy() && !from.direct()) {
        message.proposals().forEach((name, proposal) -> claims.onProbe(now, name, proposal));
      }
      queries.onQuery(now, from, message);
    } else if (!from.isLegacy()) { // section 6: responses come from port 5353
      resolveConflicts(now, from, message);
      if (!from.direct()) {
        cooperate(now, message);
      }
    }
  }

  long nextDeadline() {
    long next = Math.min(queries.nextDeadline(), sender.nextDeadline());
    for (Claim claim : claims.all()) {
      next = Math.min(next, claim.deadline());
    }
    return next;
  }

  void onDeadline(long now) {
    List<Claim> due = claims.all().stream().filter(claim -> claim.deadline() <= now).toList();
    announce(now, due.stream().filter(claim -> !claim.needsProbe()).toList());
    probe(now, due.stream().filter(Claim::needsProbe).toList());
    queries.onDeadline(now);
    sender.onDeadline(now);
  }

  private void probe(long now, List<Claim> due) {
    if (!due.isEmpty()) {
      PacketWriter.probes(due, outbox.maxPacketBytes()).forEach(outbox::multicast);
      due.forEach(claim -> claim.onProbeSent(now));
    }
  }

  private void announce(long now, List<Claim> due) {
    List<LinkRecord> records = new ArrayList<>();
    boolean changed = false;
    for (Claim claim : due) {
      Claim host = claims.unverifiedTarget(claim);
      if (host != null) {
        claim.postpone(host.deadline());
      } else {
        changed |= !claim.isEstablished();
        claim.onAnnounced(now);
        records.addAll(claim.records());
      }
    }
    if (changed) {
      refresh(now);
    }
    records.forEach(r -> sender.announce(now, requireNonNull(sender.zone().groupOf(r))));
  }

  private void resolveConflicts(long now, PacketSource from, MdnsMessage response) {
    boolean changed = false;
    for (MdnsMessage.Entry entry : response.entries()) {
      Claim claim = claims.at(entry.record().name());
      if (claim == null || (from.direct() && !claim.isProbing())) {
        // Ignore unsolicited unicast responses (section 6).
        continue;
      }
      if (entry.ttlSeconds() > 0 && claims.conflicts(claim, entry.record())) {
        if (claim.isProbing()) {
          skipGoodbyes(claim);
        }
        claims.onConflict(now, claim);
        changed = true;
      }
    }
    if (changed) {
      refresh(now);
    }
  }

  /**
   * Suppresses goodbyes for a name lost in a conflict, because they would evict the winner's
   * identical records from caches.
   */
  private void skipGoodbyes(Claim lost) {
    lost.uniqueRecords().forEach(cached::remove);
    cached.remove(LinkRecord.pointer(new Name(lost.name(), 1), lost.name()));
  }

  /** Handles our own records in a response from another responder or interface. */
  private void cooperate(long now, MdnsMessage response) {
    LinkZone zone = sender.zone();
    Set<LinkRecord> duplicates = new HashSet<>();
    for (MdnsMessage.Entry entry : response.entries()) {
      LinkRecord record = entry.record();
      RecordGroup own = zone.groupOf(record);
      if (own == null) {
        // This record flushes this interface's addresses from caches, so resend them (section 14).
        if (claims.isHostAddress(record)) {
          zone.answers(record.name(), Type.ANY).forEach(group -> sender.answer(now, group));
        }
      } else if (!entry.isFresh()) {
        // Re-announce with the full TTL, or caches would expire the record too early (section 6.6).
        sender.announce(now, own);
      } else if (entry.ttlSeconds() >= record.ttlSeconds()) {
        duplicates.add(record);
        if (duplicates.containsAll(own.records())) {
          sender.onMulticast(now, own);
        }
      }
    }
  }

  /** Recomputes all state that is derived from the claims. */
  private void refresh(long now) {
    claims.resolve(now);
    LinkZone zone = new LinkZone(claims.all());
    sender.onZone(zone);
    queries.onZone(zone);

    Set<LinkRecord> withdrawn = new LinkedHashSet<>(cached);
    Map<Name, Name> names = new LinkedHashMap<>();
    for (Claim claim : claims.all()) {
      claim.records().forEach(withdrawn::remove);
      if (claim.isEstablished()) {
        cached.addAll(claim.records());
        names.put(claim.publication().name(), claim.name());
      }
    }
    established = Collections.unmodifiableMap(names);
    cached.removeAll(withdrawn);

    List<RecordGroup> goodbyes =
        withdrawn.stream().filter(record -> !isReplaced(record)).map(RecordGroup::new).toList();
    PacketWriter.split(PacketWriter.Kind.GOODBYE, goodbyes, outbox.maxPacketBytes())
        .forEach(packet -> outbox.multicast(packet.toBytes()));
  }

  /**
   * Returns whether a record has a replacement. If so, no goodbye is needed, because the
   * replacement's cache-flush bit evicts the old record (section 8.4).
   */
  private boolean isReplaced(LinkRecord old) {
    Claim claim = claims.at(old.name());
    return claim != null && claim.uniqueRecords().stream().anyMatch(r -> r.type() == old.type());
  }
}
