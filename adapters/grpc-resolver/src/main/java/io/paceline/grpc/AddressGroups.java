package io.paceline.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.selection.Selection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a selection into gRPC's addresses: one group for each instance. Blocks if an instance's
 * address is a host name.
 */
final class AddressGroups {
  private static final Logger LOG = LoggerFactory.getLogger(AddressGroups.class);

  private AddressGroups() {}

  static List<EquivalentAddressGroup> of(Selection selection) {
    List<EquivalentAddressGroup> groups = new ArrayList<>(selection.size());
    for (int i = 0; i < selection.size(); i++) {
      ServiceEntry entry = selection.entries().get(i);
      List<SocketAddress> addresses = addresses(entry);
      if (!addresses.isEmpty()) {
        groups.add(new EquivalentAddressGroup(addresses, attributes(entry, selection.share(i))));
      }
    }
    return groups;
  }

  /** A host name may resolve to several addresses, which all belong to one server. */
  private static List<SocketAddress> addresses(ServiceEntry entry) {
    int port = entry.port();
    try {
      return Arrays.stream(InetAddress.getAllByName(entry.address()))
          .<SocketAddress>map(address -> new InetSocketAddress(address, port))
          .toList();
    } catch (UnknownHostException e) {
      LOG.warn(
          "skipping instance {}/{}: could not resolve its address {}",
          entry.node().name(),
          entry.instance().id(),
          entry.address());
      return List.of();
    }
  }

  private static Attributes attributes(ServiceEntry entry, double share) {
    ServiceInstance instance = entry.instance();
    Attributes.Builder attributes =
        Attributes.newBuilder()
            .set(ChooserLoadBalancer.ENTRY, entry)
            .set(PacelineAttributes.SHARE, share)
            .set(PacelineAttributes.WEIGHT, weight(instance))
            .set(PacelineAttributes.NODE, entry.node().name())
            .set(PacelineAttributes.DATACENTER, entry.node().datacenter())
            .set(PacelineAttributes.STALE, entry.isStale())
            .set(PacelineAttributes.ID, instance.id());
    instance.zone().ifPresent(zone -> attributes.set(PacelineAttributes.ZONE, zone));
    return attributes.build();
  }

  private static int weight(ServiceInstance instance) {
    return instance.health() == HealthStatus.PASSING
        ? instance.weights().passing()
        : instance.weights().warning();
  }
}
