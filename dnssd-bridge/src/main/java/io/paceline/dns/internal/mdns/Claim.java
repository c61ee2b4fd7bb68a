package io.paceline.dns.internal.mdns;

import io.paceline.dns.internal.mdns.MdnsMessage.Question;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/**
 * Tracks a publication's progress through three probes and two announcements on a single link (RFC
 * 6762 section 8). Not thread-safe.
 */
final class Claim {
  static final int PROBE_INTERVAL_MILLIS = 250;

  private static final int PROBES = 3;
  private static final int ANNOUNCEMENTS = 2;
  private static final int ANNOUNCE_INTERVAL_MILLIS = 1_000;

  /** Limits updates to ten per minute (section 8.4). */
  private final RateWindow updates = new RateWindow(10, 60_000);

  private Publication publication;
  private int attempt = 1;
  private Name name;
  private List<LinkRecord> records = List.of();

  private int probes;
  private int announcements;
  private boolean established;
  private long deadline;

  Claim(Publication publication, long firstProbe) {
    this.publication = publication;
    this.name = publication.name();
    this.deadline = firstProbe;
  }

  Publication publication() {
    return publication;
  }

  /** Returns the name currently used on the link. */
  Name name() {
    return name;
  }

  boolean isRenamed() {
    return attempt > 1;
  }

  /** Returns the publication's records, with the names currently used on the link. */
  List<LinkRecord> records() {
    return records;
  }

  List<LinkRecord> uniqueRecords() {
    return records.stream().filter(LinkRecord::isUnique).toList();
  }

  /** Returns whether probing has succeeded, meaning that queries for this name can be answered. */
  boolean isEstablished() {
    return established;
  }

  /** Returns whether a probe has been sent and its outcome is still pending. */
  boolean isProbing() {
    return !established && probes > 0;
  }

  boolean needsProbe() {
    return probes < PROBES;
  }

  /**
   * Returns the question for the next probe. The first probe requests a unicast response, which is
   * not rate limited (section 8.1). Later probes request multicast, because a unicast response may
   * be delivered to another responder on this host (section 15.1).
   */
  Question nextProbe() {
    return new Question(
        name, Type.ANY, probes == 0 ? DClass.IN | MdnsMessage.CLASS_TOP_BIT : DClass.IN);
  }

  long deadline() {
    return deadline;
  }

  /**
   * Returns whether this claim loses the tiebreak against a simultaneous probe with the given
   * records (section 8.2.1).
   */
  boolean losesTo(List<LinkRecord> proposal) {
    return Arrays.compare(sorted(uniqueRecords()), sorted(proposal), LinkRecord.TIE_BREAK) < 0;
  }

  private static LinkRecord[] sorted(List<LinkRecord> records) {
    return records.stream().sorted(LinkRecord.TIE_BREAK).toArray(LinkRecord[]::new);
  }

  /** Replaces the publication. Takes effect on the next call to {@link #resolve}. */
  void update(Publication changed) {
    publication = changed;
  }

  /** Picks the next name after a conflict. Takes effect on the next call to {@link #resolve}. */
  void rename() {
    name = publication.name(++attempt);
  }

  /** Recomputes the records. A change is announced without probing (section 8.4). */
  void resolve(long now, UnaryOperator<Name> names) {
    List<LinkRecord> next = publication.records().stream().map(r -> r.renamed(names)).toList();
    if (established && !next.equals(records)) {
      announcements = 0;
      deadline = updates.next(now);
    }
    records = next;
  }

  void restart(long firstProbe) {
    established = false;
    probes = 0;
    announcements = 0;
    deadline = firstProbe;
  }

  void postpone(long until) {
    deadline = until;
  }

  void onProbeSent(long now) {
    probes++;
    deadline = now + PROBE_INTERVAL_MILLIS;
  }

  void onAnnounced(long now) {
    if (established && announcements == 0) {
      updates.add(now);
    }
    established = true;
    announcements++;
    deadline = announcements < ANNOUNCEMENTS ? now + ANNOUNCE_INTERVAL_MILLIS : MdnsResponder.NEVER;
  }
}
