package io.paceline.dns.update;

import static io.paceline.dns.update.UpdateException.require;

import io.paceline.common.validation.Names;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.UpdateKey;
import io.paceline.dns.records.Labels;
import io.paceline.dns.records.ServiceType;
import io.paceline.dns.zone.DnsResponder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * An UPDATE whose zone, syntax and permissions are verified (RFC 2136 sections 3.1, 3.3 and 3.4.1).
 * Permissions are checked before prerequisites, so that an update of anything but a service is
 * always REFUSED.
 *
 * @param domain the browsing domain
 * @param updates class IN adds a record, NONE deletes one, and ANY deletes an RRset or a name
 */
record UpdateRequest(
    UpdateKey key,
    Name domain,
    Prerequisites prerequisites,
    List<Record> updates,
    UpdateLease lease) {
  private static final Set<Integer> TYPES =
      Set.of(Type.SRV, Type.TXT, Type.PTR, Type.A, Type.AAAA, Type.ANY);

  /** Throws an {@link UpdateException} if the message is invalid or not permitted. */
  static UpdateRequest of(Message message, UpdateKey key, DnsConfig config) {
    OPTRecord edns = message.getOPT();
    if (edns != null && edns.getVersion() != 0) {
      throw new UpdateException(Rcode.BADVERS, "the EDNS version is not 0");
    }
    Name domain = domain(message.getSection(Section.ZONE), config.browsingDomains());
    List<Record> updates = new ArrayList<>();
    for (Record update : message.getSection(Section.UPDATE)) {
      requireValid(update, domain);
      if (!isTypeEnumeration(update, domain)) {
        ServiceType type = InstanceId.typeOf(update.getName(), domain);
        require(
            type == null || permits(key, type),
            Rcode.REFUSED,
            update,
            "is not permitted for the key");
        updates.add(update);
      }
    }
    return new UpdateRequest(
        key,
        domain,
        Prerequisites.of(message.getSection(Section.PREREQ), domain),
        updates,
        UpdateLease.grant(edns, config.updates().defaultLease()));
  }

  /**
   * Returns the update's domain. A name below a domain stands for that domain. Clients discover the
   * zone by the owner of an SOA record, and in a NODATA response that is the query name (see {@link
   * DnsResponder}).
   */
  private static Name domain(List<Record> zones, List<String> domains) {
    if (zones.size() != 1 || zones.get(0).getType() != Type.SOA) {
      throw new UpdateException(Rcode.FORMERR, "the zone section must have one SOA entry");
    }
    Record zone = zones.get(0);
    return domains.stream()
        .map(Labels::absolute)
        .filter(domain -> zone.getDClass() == DClass.IN && zone.getName().subdomain(domain))
        .max(Comparator.comparingInt(Name::labels))
        .orElseThrow(() -> UpdateException.refused(zone.getName() + " is not a browsing domain"));
  }

  private static void requireValid(Record update, Name domain) {
    require(update.getName().subdomain(domain), Rcode.NOTZONE, update, "is outside the zone");
    boolean hasData = update.rdataToWireCanonical().length > 0;
    boolean concrete = Type.isRR(update.getType());
    boolean valid =
        switch (update.getDClass()) {
          case DClass.IN -> concrete && hasData;
          case DClass.NONE -> concrete && hasData && update.getTTL() == 0;
          case DClass.ANY ->
              (concrete || update.getType() == Type.ANY) && !hasData && update.getTTL() == 0;
          default -> false;
        };
    require(valid, Rcode.FORMERR, update, "is malformed");
    require(TYPES.contains(update.getType()), Rcode.REFUSED, update, "is not part of a service");
  }

  /** Clients send these pointers (RFC 6763 section 9), but they follow from the instances. */
  private static boolean isTypeEnumeration(Record update, Name domain) {
    return update instanceof PTRRecord
        && update.getName().equals(Labels.prependDotted("_services._dns-sd._udp", domain));
  }

  /** Returns whether a key may change the instances of a type. */
  static boolean permits(UpdateKey key, ServiceType type) {
    String service = Names.lowerCase(type.service());
    return key.services().stream()
        .anyMatch(
            s -> s.endsWith("*") ? service.startsWith(s.replace("*", "")) : service.equals(s));
  }
}
