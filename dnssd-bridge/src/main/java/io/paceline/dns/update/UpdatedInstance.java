package io.paceline.dns.update;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.TxtAttributes;
import io.paceline.catalog.Weights;
import io.paceline.dns.records.InstanceName;
import io.paceline.dns.records.Labels;
import io.paceline.dns.records.ServiceType;
import io.paceline.dns.records.TxtRecords;
import io.paceline.dns.records.UpdateMeta;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/**
 * The mapping between a registration and the DNS records that a client sent for it. The registry is
 * the only store, so the records can be derived from the registration again.
 *
 * @param name the instance name in the domain of the current update
 * @param srv as the client sent it
 */
record UpdatedInstance(InstanceId id, Name name, SRVRecord srv, ServiceInstance instance) {
  /** Returns the mapping for an instance, or null if no update has registered it. */
  static @Nullable UpdatedInstance of(ServiceInstance instance, Name domain) {

    String label = instance.meta().get(InstanceName.META);
    if (label == null) {
      return null;
    }
    var id = new InstanceId(label, new ServiceType(instance.service(), instance.transport()));
    Name name = id.in(domain);
    if (name == null || !id.text().equals(instance.id())) {
      return null;
    }
    SRVRecord srv = UpdateMeta.srv(name, instance);
    return srv == null ? null : new UpdatedInstance(id, name, srv, instance);
  }

  /** The SRV and TXT records, and the pointers of the type and the subtypes. */
  List<Record> records() {
    Record txt = TxtRecords.of(name, UpdateMeta.ttl(instance, Type.TXT), instance.attributes());
    List<Record> records = new ArrayList<>(List.of(srv, txt, pointer(name)));
    for (String tag : instance.tags()) {
      Name subtype = Labels.prepend("_" + tag, Labels.prepend("_sub", new Name(name, 1)));
      if (subtype != null) {
        records.add(new PTRRecord(subtype, DClass.IN, 0, name));
      }
    }
    return records;
  }

  /** The A and AAAA records that the client sent for the target. */
  List<Record> addresses() {
    return UpdateMeta.addresses(srv.getTarget(), instance);
  }

  /**
   * Returns whether this is the SRV record that queries return while the target's name is disputed.
   */
  boolean isServedAs(SRVRecord other, PublishedZone zone) {
    return other.getPriority() == srv.getPriority()
        && other.getWeight() == srv.getWeight()
        && other.getPort() == instance.port()
        && instance.address().orElse("").equals(zone.addressOf(other.getTarget()));
  }

  /** The pointer from the service type to an instance. */
  static Record pointer(Name instance) {
    return new PTRRecord(new Name(instance, 1), DClass.IN, 0, instance);
  }

  /**
   * The registration for these records. What DNS cannot express, such as a drain, is kept.
   *
   * @param records the instance's, and the addresses of its target
   * @throws UpdateException if the target has no address
   * @throws IllegalArgumentException if the TXT record is invalid
   */
  static ServiceInstance describe(
      ServiceInstance base, SRVRecord srv, List<Record> records, PublishedZone zone) {
    ServiceInstance.Builder instance = base.toBuilder().attributes(TxtAttributes.NONE);
    List<String> tags = new ArrayList<>();
    Map<String, HostAndPort> addresses = UpdateMeta.taggedAddresses(records, srv.getPort());
    for (Record record : records) {
      if (record instanceof TXTRecord txt) {
        instance.attributes(TxtRecords.attributes(txt.rdataToWireCanonical()));
      } else if (record instanceof PTRRecord
          && record.getName().labels() > srv.getName().labels()) {
        tags.add(Labels.before(record.getName(), zone.domain()).get(0).substring(1));
      }
    }
    String address =
        addresses.isEmpty()
            ? zone.addressOf(srv.getTarget())
            : addresses.values().iterator().next().host();
    if (address == null) {
      throw UpdateException.refused("the SRV target " + srv.getTarget() + " has no address");
    }
    Map<String, String> meta = new LinkedHashMap<>(base.meta());
    meta.put(InstanceName.META, Labels.before(srv.getName(), zone.domain()).get(0));
    meta.put(UpdateMeta.SRV, srv.rdataToString());
    UpdateMeta.putTtls(meta, records);
    if (!addresses.isEmpty() && zone.canServe(srv.getTarget())) {
      meta.put(UpdateMeta.HOST, UpdateMeta.hostKey(srv.getTarget()));
    } else {
      meta.remove(UpdateMeta.HOST);
    }
    // Weight 0 is the norm in DNS-SD (RFC 6763 section 5), but HAProxy would send it no traffic.
    Weights weights = Weights.of(Math.max(1, srv.getWeight()), base.weights().warning());
    return instance
        .address(address)
        .taggedAddresses(addresses)
        .port(srv.getPort())
        .weights(weights)
        .tags(tags)
        .meta(meta)
        .build();
  }
}
