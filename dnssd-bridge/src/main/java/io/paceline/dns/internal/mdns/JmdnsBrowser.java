package io.paceline.dns.internal.mdns;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.validation.Names;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.jmdns.JmDNS;
import javax.jmdns.ServiceEvent;
import javax.jmdns.ServiceInfo;
import javax.jmdns.ServiceListener;

/** Collects the instances that an application's JmDNS resolves. Thread-safe. */
final class JmdnsBrowser implements ServiceListener, AutoCloseable {
  /** Leaves room to report the instances that exceed the limit on imports. */
  private static final int MAX_KEPT = 2 * Browser.MAX_INSTANCES;

  private final JmDNS jmdns;
  private final List<String> types;
  private final List<LinkAddress> link;
  private final Map<String, DiscoveredInstance> instances =
      new LinkedHashMap<>(); // guarded by this

  /** Starts to browse for types such as {@code _ipp._tcp}. */
  JmdnsBrowser(JmDNS jmdns, List<String> browsed, List<LinkAddress> link) {
    this.jmdns = jmdns;
    this.types = browsed.stream().map(type -> type + ".local.").toList();
    this.link = link;
    types.forEach(type -> jmdns.addServiceListener(type, this));
  }

  /** Returns the instances, {@code now} milliseconds after the start. */
  synchronized Browser.Scan scan(long now) {
    List<DiscoveredInstance> all = List.copyOf(instances.values());
    int count = Math.min(all.size(), Browser.MAX_INSTANCES);
    boolean complete = now >= Browser.FIRST_RESPONSES_MILLIS && count < Browser.MAX_INSTANCES;
    return new Browser.Scan(all.subList(0, count), complete, all.subList(count, all.size()));
  }

  @Override
  public void serviceAdded(ServiceEvent event) {
    // JmDNS resolves the instance by itself.
  }

  /** Replaces an instance. JmDNS calls this again as more records arrive. */
  @Override
  public synchronized void serviceResolved(ServiceEvent event) {
    ServiceInfo info = event.getInfo();
    Optional<InetAddress> address =
        DiscoveredInstance.choose(List.of(info.getInetAddresses()), link);
    boolean fits = instances.size() < MAX_KEPT || instances.containsKey(key(event));
    if (address.isPresent() && fits && DiscoveredInstance.isLabel(info.getName())) {
      instances.put(
          key(event),
          new DiscoveredInstance(
              info.getName(),
              Names.lowerCase(info.getType()),
              Names.lowerCase(info.getServer()),
              address.get(),
              info.getPort(),
              Bytes.copyOf(info.getTextBytes())));
    }
  }

  @Override
  public synchronized void serviceRemoved(ServiceEvent event) {
    instances.remove(key(event));
  }

  private static String key(ServiceEvent event) {
    return Names.lowerCase(event.getInfo().getQualifiedName());
  }

  @Override
  public void close() {
    types.forEach(type -> jmdns.removeServiceListener(type, this));
  }
}
