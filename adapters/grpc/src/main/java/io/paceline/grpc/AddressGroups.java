package io.paceline.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.common.internal.ratelimit.RepeatFilter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts each instance to a gRPC address group, and records the instances that do not resolve.
 * Blocks if an instance's address is a host name. Not thread-safe.
 */
final class AddressGroups {
  private static final Logger log = LoggerFactory.getLogger(AddressGroups.class);

  private final List<ServiceEntry> unresolved = new ArrayList<>();
  private final RepeatFilter warnings;

  /** Takes the channel's filter, because the addresses are resolved again on every refresh. */
  AddressGroups(RepeatFilter warnings) {
    this.warnings = warnings;
  }

  /** Returns the address groups. {@code shares} maps an index to that instance's traffic share. */
  List<EquivalentAddressGroup> of(List<ServiceEntry> entries, IntToDoubleFunction shares) {
    List<EquivalentAddressGroup> groups = new ArrayList<>(entries.size());
    for (int i = 0; i < entries.size(); i++) {
      ServiceEntry entry = entries.get(i);
      List<SocketAddress> addresses = addresses(entry);
      if (addresses.isEmpty()) {
        unresolved.add(entry);
      } else {
        groups.add(
            new EquivalentAddressGroup(addresses, attributes(entry, shares.applyAsDouble(i))));
      }
    }
    return groups;
  }

  List<ServiceEntry> unresolved() {
    return List.copyOf(unresolved);
  }

  /**
   * Resolves the instance's address. A host name may resolve to several addresses, which all belong
   * to one server.
   */
  private List<SocketAddress> addresses(ServiceEntry entry) {
    int port = entry.port();
    try {
      return Arrays.stream(InetAddress.getAllByName(entry.address()))
          .<SocketAddress>map(address -> new InetSocketAddress(address, port))
          .toList();
    } catch (UnknownHostException _) {
      if (warnings.isNew(entry.address(), System.nanoTime())) {
        log.warn(
            "skipping instance {}/{}: could not resolve its address {}; register an IP address, or a name that callers can resolve",
            entry.node().name(),
            entry.instance().id(),
            entry.address());
      }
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
            .set(PacelineAttributes.DC, entry.node().dc())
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
