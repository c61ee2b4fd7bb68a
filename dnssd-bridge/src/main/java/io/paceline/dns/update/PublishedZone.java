package io.paceline.dns.update;

import static java.util.Objects.requireNonNullElse;

import io.netty.util.NetUtil;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.common.concurrent.Futures;
import io.paceline.dns.records.InstanceName;
import io.paceline.dns.records.Labels;
import io.paceline.dns.records.ServiceType;
import io.paceline.dns.resolve.HostCache;
import io.paceline.dns.zone.AddressRecords;
import io.paceline.dns.zone.DnsQuestion;
import io.paceline.dns.zone.DnsResponder;
import io.paceline.dns.zone.NameRecords;
import io.paceline.dns.zone.NodeRecords;
import io.paceline.dns.zone.QuerySource;
import io.paceline.dns.zone.SentHostRecords;
import io.paceline.dns.zone.ServiceLoads;
import io.paceline.dns.zone.ServiceRecords;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * A browsing domain as queries see it, with the instances of all members.
 *
 * @param node the name of the local node
 */
record PublishedZone(
    Name domain,
    String node,
    DnsResponder responder,
    CatalogSnapshot catalog,
    ServiceLoads loads,
    long nowEpochMillis) {
  /** Loads what the names in an update refer to. Completes as {@code ServiceCatalog.load} does. */
  CompletableFuture<Void> load(Message update) {
    for (int section : new int[] {Section.PREREQ, Section.UPDATE}) {
      for (Record record : update.getSection(section)) {
        locate(record.getName());
        if (record instanceof SRVRecord server && server.getTarget() != null) {
          locate(server.getTarget());
        }
      }
    }
    return requireNonNullElse(loads.takePending(), Futures.DONE);
  }

  /** Returns whether queries would find addresses that are sent for this name. */
  boolean canServe(Name host) {
    return host.subdomain(domain) && SentHostRecords.isFree(Labels.before(host, domain));
  }

  /** All records at a name, except addresses that updates have sent. */
  List<Record> records(Name name) {
    DnsResponder.Located located = locate(name);
    NameRecords found = located == null ? null : located.records();
    return found == null || found instanceof SentHostRecords
        ? List.of()
        : found.types().stream().flatMap(type -> found.of(type).records().stream()).toList();
  }

  /**
   * The {@linkplain InstanceId#text ids} that instances of a type have or request, in any health.
   * Instances that were registered by an update at this node are left out: a catalog may still have
   * them for a while after their deletion.
   */
  Set<String> foreignIds(ServiceType type) {
    List<ServiceEntry> entries = catalog.service(type.service()).entries();
    List<String> names = InstanceName.of(entries);
    Set<String> ids = new HashSet<>();
    for (int i = 0; i < entries.size(); i++) {
      ServiceEntry entry = entries.get(i);
      boolean own =
          MemberNode.isOf(node, entry.node())
              && UpdatedInstance.of(entry.instance(), domain) != null;
      if (!own && entry.instance().transport() == type.transport()) {
        ids.add(new InstanceId(names.get(i), type).text());
        ids.add(new InstanceId(InstanceName.requested(entry), type).text());
      }
    }
    return ids;
  }

  /**
   * The address to register for an SRV target; the inverse of how a zone names its targets.
   *
   * @return an IP address, a host name, or an empty string for this node; null if the target is in
   *     our zones and has no address
   */
  @Nullable String addressOf(Name target) {
    DnsResponder.Located located = locate(target);
    if (located == null) {
      return target.equals(Name.root) ? null : target.toString(true);
    }
    if (located.isUnknown()) {
      throw notCurrent(target, located.freshness());
    }
    NameRecords found = located.records();
    if (found instanceof AddressRecords host) {
      return NetUtil.bytesToIpAddress(host.ip().bytes().toByteArray());
    }
    if (found instanceof NodeRecords host && MemberNode.isOf(node, host.node())) {
      return "";
    }
    return found instanceof NodeRecords || found instanceof ServiceRecords
        ? target.toString(true)
        : null;
  }

  /** Rejects the update with SERVFAIL unless the catalog knows all records at a name. */
  void requireCurrent(Name name) {
    DnsResponder.Located located = locate(name);
    if (located != null && !located.freshness().isCurrent()) {
      throw notCurrent(name, located.freshness());
    }
  }

  private static UpdateException notCurrent(Name name, Freshness freshness) {
    return new UpdateException(Rcode.SERVFAIL, name + " is " + freshness);
  }

  private DnsResponder.@Nullable Located locate(Name name) {
    var hosts = new HostCache.Lookups(new HostCache(), nowEpochMillis);
    var question =
        new DnsQuestion(name, Type.ANY, true, QuerySource.HERE, hosts, loads, 0, nowEpochMillis);
    return responder.locate(name, question, catalog);
  }
}
