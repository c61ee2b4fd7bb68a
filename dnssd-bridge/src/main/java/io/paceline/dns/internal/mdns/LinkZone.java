package io.paceline.dns.internal.mdns;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/** The records from all established claims, indexed for answering queries. Immutable. */
final class LinkZone {
  static final LinkZone EMPTY = new LinkZone(List.of());

  private final Map<Name, List<RecordGroup>> byName = new HashMap<>();
  private final Map<Name, RecordGroup> negatives = new HashMap<>();
  private final Map<LinkRecord, RecordGroup> byRecord = new HashMap<>();

  LinkZone(Collection<Claim> claims) {
    claims.stream().filter(Claim::isEstablished).forEach(this::addClaim);
  }

  private void addClaim(Claim claim) {
    Map<Integer, List<LinkRecord>> sets = new LinkedHashMap<>();
    for (LinkRecord record : claim.records()) {
      if (record.isUnique()) {
        sets.computeIfAbsent(record.type(), _ -> new ArrayList<>()).add(record);
      } else if (!byRecord.containsKey(record)) {
        add(new RecordGroup(record));
      }
    }
    sets.values().forEach(set -> add(new RecordGroup(set)));

    int[] types = sets.keySet().stream().mapToInt(Integer::intValue).toArray();
    RecordGroup negative = new RecordGroup(LinkRecord.negative(claim.name(), types));
    negatives.put(claim.name(), negative);
    byRecord.put(negative.first(), negative);
  }

  private void add(RecordGroup group) {
    byName.computeIfAbsent(group.first().name(), _ -> new ArrayList<>()).add(group);
    group.records().forEach(record -> byRecord.put(record, group));
  }

  /** Returns the group that contains the record, or null if the record is not ours. */
  @Nullable RecordGroup groupOf(LinkRecord record) {
    return byRecord.get(record);
  }

  boolean contains(RecordGroup group) {
    return group.equals(byRecord.get(group.first()));
  }

  /**
   * Returns the matching records, or an NSEC record if we own the name but have no records of that
   * type.
   */
  List<RecordGroup> answers(Name name, int type) {
    List<RecordGroup> answers = new ArrayList<>();
    for (RecordGroup group : byName.getOrDefault(name, List.of())) {
      if (type == Type.ANY || type == group.first().type()) {
        answers.add(group);
      }
    }
    RecordGroup negative = negatives.get(name);
    return answers.isEmpty() && negative != null ? List.of(negative) : answers;
  }

  /**
   * Returns the records that a client would query next (RFC 6763 section 12, RFC 6762 section 6.2).
   */
  Set<RecordGroup> additional(Collection<RecordGroup> answers) {
    Set<RecordGroup> additional = new LinkedHashSet<>();
    answers.forEach(answer -> follow(answer.first(), additional));
    answers.forEach(additional::remove);
    return additional;
  }

  private void follow(LinkRecord record, Set<RecordGroup> found) {
    Name next = record.isAddress() ? record.name() : record.target();
    if (next == null) {
      return;
    }
    for (int type : record.isUnique() ? List.of(Type.A, Type.AAAA) : List.of(Type.SRV, Type.TXT)) {
      for (RecordGroup group : answers(next, type)) {
        if (found.add(group)) {
          follow(group.first(), found);
        }
      }
    }
  }
}
