package io.paceline.dns.update;

import static io.paceline.dns.update.UpdateException.require;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** The conditions under which an update is applied (RFC 2136 sections 2.4 and 3.2). */
record Prerequisites(List<Record> conditions) {
  /** Throws an {@link UpdateException} if a condition is malformed. */
  static Prerequisites of(List<Record> conditions, Name domain) {
    for (Record condition : conditions) {
      boolean hasData = condition.rdataToWireCanonical().length > 0;
      boolean valid =
          switch (condition.getDClass()) {
            case DClass.IN -> hasData && Type.isRR(condition.getType());
            case DClass.ANY, DClass.NONE -> !hasData;
            default -> false;
          };
      require(valid && condition.getTTL() == 0, Rcode.FORMERR, condition, "is malformed");
      require(
          condition.getName().subdomain(domain), Rcode.NOTZONE, condition, "is outside the zone");
    }
    return new Prerequisites(conditions);
  }

  /**
   * Throws an {@link UpdateException} for the first condition that is not met.
   *
   * @param zone the records at a name
   * @param normalize gives a record the form that it has in the zone
   */
  void verify(Function<Name, List<Record>> zone, UnaryOperator<Record> normalize) {
    Map<Record, Set<Record>> expected = new LinkedHashMap<>();
    for (Record condition : conditions) {
      boolean wholeName = condition.getType() == Type.ANY;
      switch (condition.getDClass()) {
        case DClass.ANY ->
            require(
                !find(condition, zone).isEmpty(),
                wholeName ? Rcode.NXDOMAIN : Rcode.NXRRSET,
                condition,
                "does not exist");
        case DClass.NONE ->
            require(
                find(condition, zone).isEmpty(),
                wholeName ? Rcode.YXDOMAIN : Rcode.YXRRSET,
                condition,
                "exists");
        default -> {
          Record rrset = Record.newRecord(condition.getName(), condition.getType(), DClass.IN);
          expected
              .computeIfAbsent(rrset, absent -> new HashSet<>())
              .add(normalize.apply(condition));
        }
      }
    }
    expected.forEach(
        (rrset, records) ->
            require(records.equals(find(rrset, zone)), Rcode.NXRRSET, rrset, "has other data"));
  }

  private static Set<Record> find(Record rrset, Function<Name, List<Record>> zone) {
    return zone.apply(rrset.getName()).stream()
        .filter(each -> rrset.getType() == Type.ANY || rrset.getType() == each.getType())
        .collect(Collectors.toSet());
  }
}
