package io.paceline.dns.update;

import static io.paceline.dns.update.UpdateException.require;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.RegisteredService;
import io.paceline.catalog.registry.RegistryDraft;
import io.paceline.common.validation.Names;
import io.paceline.dns.records.Labels;
import io.paceline.dns.records.ServiceType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/**
 * Applies one update to a draft of the registry (RFC 2136 sections 3.2 and 3.4.2). Registrations
 * are turned into records, the records are edited in the order of the message, and the result is
 * turned back. An exception discards the draft. Used once, on the registry's thread.
 *
 * <p>Local instances are read from the draft, because the catalog lacks updates that are still
 * being stored. Prerequisites therefore hold between concurrent updates at one node.
 */
final class UpdateTransaction {
  private final UpdateRequest request;
  private final PublishedZone published;
  private final RegistryDraft draft;
  private final Name domain;
  private final UpdatedHosts loneHosts;

  /** What earlier updates registered, by instance name. */
  private final Map<Name, UpdatedInstance> registered = new LinkedHashMap<>();

  private final Map<ServiceType, Set<String>> foreignIds = new HashMap<>();

  // The records of the instances and of the targets that this update names.
  private final Map<Name, Set<Record>> instances = new LinkedHashMap<>();
  private final Map<Name, Set<Record>> hosts = new LinkedHashMap<>();
  private final Set<Record> added = new HashSet<>();

  UpdateTransaction(UpdateRequest request, PublishedZone published, RegistryDraft draft) {
    this.request = request;
    this.published = published;
    this.draft = draft;
    this.domain = request.domain();
    this.loneHosts = new UpdatedHosts(request.key(), draft);
    for (RegisteredService service : draft.services()) {
      UpdatedInstance instance = UpdatedInstance.of(service.instance(), domain);
      if (instance != null) {
        registered.put(instance.name(), instance);
      }
    }
  }

  /** Returns the ids of the registrations that have a new lease. */
  List<String> apply() {
    Map<Name, List<Record>> zone = new HashMap<>();
    request
        .prerequisites()
        .verify(name -> zone.computeIfAbsent(name, this::recordsAt), this::normalize);
    request.updates().forEach(this::apply);
    List<String> renewed = new ArrayList<>();
    hosts.forEach((name, addresses) -> storeHost(name, addresses, renewed));
    instances.forEach((name, records) -> store(idOf(name), records, renewed));
    return renewed;
  }

  // The zone before the update.

  private List<Record> recordsAt(Name name) {
    published.requireCurrent(name);
    List<Record> records = new ArrayList<>(foreignRecordsAt(name));
    records.addAll(loneHosts.addresses(name));
    registered.values().stream()
        .flatMap(own -> Stream.concat(own.records().stream(), own.addresses().stream()))
        .filter(record -> record.getName().equals(name))
        .forEach(records::add);
    return records;
  }

  /** The records that no update at this node can change. */
  private List<Record> foreignRecordsAt(Name name) {
    return published.records(name).stream()
        .filter(
            record -> {
              InstanceId id = InstanceId.of(record, domain);
              return id == null || isForeign(id);
            })
        .toList();
  }

  private boolean isForeign(InstanceId id) {
    return !registered.containsKey(id.in(domain))
        && (draft.service(id.text()).isPresent()
            || foreignIds.computeIfAbsent(id.type(), published::foreignIds).contains(id.text()));
  }

  /** A client may name an SRV record as it sent it, or as a query returned it. */
  private Record normalize(Record record) {
    UpdatedInstance own = registered.get(record.getName());
    return own != null && record instanceof SRVRecord srv && own.isServedAs(srv, published)
        ? own.srv()
        : Record.newRecord(
            record.getName(), record.getType(), DClass.IN, 0, record.rdataToWireCanonical());
  }

  /** A key sees and changes a target's addresses only for the services that it is bound to. */
  private Stream<UpdatedInstance> registeredAt(Name target) {
    return registered.values().stream()
        .filter(
            own ->
                own.srv().getTarget().equals(target)
                    && UpdateRequest.permits(request.key(), own.id().type()));
  }

  private List<Record> addressesOf(Name target) {
    return registeredAt(target)
        .findFirst()
        .map(UpdatedInstance::addresses)
        .orElseGet(() -> loneHosts.addresses(target));
  }

  // Editing records.

  private void apply(Record update) {
    Name name = update.getName();
    switch (update.getType()) {
      case Type.SRV, Type.TXT -> edit(instance(name), update);
      case Type.A, Type.AAAA -> edit(host(update), update);
      case Type.PTR -> editPointers(update);
      default -> deleteName(update);
    }
    if (update.getType() == Type.SRV && update.getDClass() == DClass.IN) {
      instance(name).add(UpdatedInstance.pointer(name));
    }
  }

  private void deleteName(Record update) {
    Name name = update.getName();
    if (InstanceId.parse(name, domain) != null) {
      edit(instance(name), update);
      edit(host(update), update); // an instance may be its own target
    } else if (InstanceId.typeOf(name, domain) != null) {
      editPointers(update);
    } else {
      edit(host(update), update);
    }
  }

  private void editPointers(Record update) {
    Name name = update.getName();
    List<String> labels = Labels.before(name, domain);
    boolean subtype =
        labels.size() == 4 && labels.get(0).matches("_.+") && Names.equal(labels.get(1), "_sub");
    boolean valid = InstanceId.typeOf(name, domain) != null && (subtype || labels.size() == 2);
    require(valid, Rcode.REFUSED, update, "is not at a service type or at _TAG._sub below one");
    Name type = subtype ? new Name(name, 2) : name;

    if (update instanceof PTRRecord pointer) {
      require(
          pointer.getTarget().subdomain(type), Rcode.REFUSED, update, "points outside its type");
      edit(instance(pointer.getTarget()), update);
    } else {
      require(
          foreignRecordsAt(name).isEmpty(),
          Rcode.REFUSED,
          update,
          "lists instances of other owners");
      registered.keySet().stream().filter(own -> own.subdomain(type)).forEach(this::instance);
      instances.values().forEach(records -> edit(records, update));
    }
  }

  private void edit(Set<Record> records, Record update) {
    Predicate<Record> rrset =
        record ->
            record.getName().equals(update.getName())
                && (update.getType() == Type.ANY || update.getType() == record.getType());
    switch (update.getDClass()) {
      case DClass.ANY -> records.removeIf(rrset);
      case DClass.NONE -> records.remove(normalize(update));
      default -> {
        // An instance has one record in each RRset, so a new one replaces the old, like a CNAME.
        Predicate<Record> replaced = rrset.and(record -> !record.equals(update));
        require(
            records.stream().noneMatch(replaced.and(added::contains)),
            Rcode.REFUSED,
            update,
            "can have only one record");
        records.removeIf(rrset); // also an equal record, whose TTL may differ
        records.add(update);
        added.add(update);
      }
    }
  }

  private Set<Record> instance(Name name) {
    if (isForeign(idOf(name))) {
      throw UpdateException.refused(name + " was not registered by an update at this node");
    }
    UpdatedInstance own = registered.get(name);
    return instances.computeIfAbsent(
        name, absent -> new LinkedHashSet<>(own == null ? List.of() : own.records()));
  }

  private Set<Record> host(Record update) {
    Name name = update.getName();
    require(foreignRecordsAt(name).isEmpty(), Rcode.REFUSED, update, "is at a name that is in use");
    return hosts.computeIfAbsent(name, absent -> new LinkedHashSet<>(addressesOf(name)));
  }

  private InstanceId idOf(Name name) {
    InstanceId id = InstanceId.parse(name, domain);
    if (id == null) {
      throw UpdateException.refused(name + " is not a service instance name");
    }
    return id;
  }

  // From records to registrations.

  /**
   * Stores the addresses of a host in its instances. If it has none, they are stored on their own.
   */
  private void storeHost(Name host, Set<Record> addresses, List<String> renewed) {
    registeredAt(host).forEach(own -> instance(own.name()));
    boolean target =
        instances.values().stream()
            .flatMap(records -> srv(records).stream())
            .anyMatch(srv -> srv.getTarget().equals(host));
    boolean renews = addresses.stream().anyMatch(added::contains);
    if (loneHosts.addresses(host).isEmpty() && (target || !renews)) {
      return;
    }
    if (!published.canServe(host)) {
      throw UpdateException.refused(host + " is reserved for services, nodes or addresses");
    }
    loneHosts.store(host, addresses);
    if (renews) {
      request.lease().putOn(loneHosts.id(host), draft);
      renewed.add(loneHosts.id(host));
    }
  }

  private void store(InstanceId id, Set<Record> records, List<String> renewed) {
    boolean renews = records.stream().anyMatch(added::contains);
    Optional<SRVRecord> listed =
        srv(records).filter(srv -> records.contains(UpdatedInstance.pointer(srv.getName())));
    if (listed.isPresent()) {
      register(id, listed.get(), records);
    } else if (renews) {
      throw UpdateException.refused(id.in(domain) + " has no SRV record");
    } else {
      draft.deregister(id.text());
    }
    if (renews) {
      request.lease().putOn(id.text(), draft);
      renewed.add(id.text());
    }
  }

  private void register(InstanceId id, SRVRecord srv, Set<Record> records) {
    UpdatedInstance own = registered.get(srv.getName());
    Name target = srv.getTarget();
    List<Record> all = new ArrayList<>(records);
    if (hosts.containsKey(target)) {
      all.addAll(hosts.get(target));
    } else {
      all.addAll(
          own != null && own.srv().getTarget().equals(target)
              ? own.addresses()
              : addressesOf(target));
    }
    if (own == null) {
      ServiceType type = id.type();
      draft.register(
          ServiceInstance.builder(type.service())
              .port(0)
              .id(id.text())
              .transport(type.transport())
              .build(),
          List.of());
    }
    draft.update(id.text(), base -> UpdatedInstance.describe(base, srv, all, published));
  }

  private static Optional<SRVRecord> srv(Set<Record> records) {
    return records.stream()
        .filter(SRVRecord.class::isInstance)
        .map(SRVRecord.class::cast)
        .findFirst();
  }
}
