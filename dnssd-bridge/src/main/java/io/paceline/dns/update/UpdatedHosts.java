package io.paceline.dns.update;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.RegisteredService;
import io.paceline.catalog.registry.RegistryDraft;
import io.paceline.dns.config.UpdateKey;
import io.paceline.dns.records.UpdateMeta;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/**
 * The addresses that a key has sent without an SRV record, as Terraform and Ansible do. The
 * registry is the only store, so each name is an instance of {@link UpdateMeta#HOST_SERVICE}. Keys
 * whose first service is the same share their names, so that a key can be replaced.
 */
record UpdatedHosts(UpdateKey key, RegistryDraft draft) {
  String id(Name host) {
    return UpdateMeta.hostKey(host) + ":" + key.services().get(0);
  }

  /** Returns the addresses of a name, or an empty list if the key has not registered it. */
  List<Record> addresses(Name host) {
    return draft
        .service(id(host))
        .map(RegisteredService::instance)
        .filter(UpdateMeta::isLoneHost)
        .map(instance -> UpdateMeta.addresses(host, instance))
        .orElse(List.of());
  }

  /** Replaces the addresses of a name. An empty collection deregisters it. */
  void store(Name host, Collection<Record> addresses) {
    String id = id(host);
    if (addresses.isEmpty()) {
      draft.deregister(id);
      return;
    }
    if (addresses(host).isEmpty()) {
      draft.register(
          ServiceInstance.builder(UpdateMeta.HOST_SERVICE).port(0).id(id).build(), List.of());
    }

    Map<String, HostAndPort> tagged = UpdateMeta.taggedAddresses(addresses, 0);
    String first = tagged.values().iterator().next().host();
    Map<String, String> meta = new TreeMap<>(Map.of(UpdateMeta.HOST, UpdateMeta.hostKey(host)));
    UpdateMeta.putTtls(meta, addresses);
    draft.update(
        id, base -> base.toBuilder().address(first).taggedAddresses(tagged).meta(meta).build());
  }
}
