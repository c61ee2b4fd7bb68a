package io.paceline.dns.mdns;

import io.paceline.catalog.ServiceInstance;
import io.paceline.dns.config.MdnsConfig;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Optional;
import java.util.function.Consumer;
import javax.jmdns.ServiceEvent;
import javax.jmdns.ServiceInfo;
import javax.jmdns.ServiceListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Browses service types on one link with JmDNS, and replaces a JmDNS that has failed. One thread
 * owns it; the listeners are also called on JmDNS's threads.
 */
final class Browser implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Browser.class);

  private final MdnsConfig config;
  private final Consumer<ServiceInfo> found;
  private final Consumer<ServiceInfo> lost;

  private @Nullable SilentJmdns jmdns;
  private int deviceIndex;
  private int starts;
  private String lastError = "";

  /** An instance is reported as found more than once, the first time perhaps incomplete. */
  Browser(MdnsConfig config, Consumer<ServiceInfo> found, Consumer<ServiceInfo> lost) {
    this.config = config;
    this.found = found;
    this.lost = lost;
  }

  /** Checks JmDNS and the interface; returns true if a new JmDNS was started. */
  boolean supervise() {
    try {
      NetworkInterface device = NetworkInterface.getByInetAddress(config.address());
      if (device == null || !device.isUp()) {
        throw new SocketException("no running interface has this address");
      }
      if (jmdns != null && !jmdns.hasFailed() && device.getIndex() == deviceIndex) {
        return false;
      }
      if (jmdns != null) {
        log.warn("the mDNS browser failed; restarting it");
      }
      close();
      start();
      deviceIndex = device.getIndex();
      return true;
    } catch (IOException e) {
      if (!e.toString().equals(lastError)) {
        lastError = e.toString();
        String address = config.address().getHostAddress();
        log.warn("could not browse by mDNS on {}; retrying: {}", address, e.getMessage());
      }
      deviceIndex = -1; // the running JmDNS still expires its instances
      return false;
    }
  }

  private void start() throws IOException {
    SilentJmdns next = new SilentJmdns(config.address(), config.browse());
    jmdns = next;
    starts++;
    lastError = "";
    ServiceListener listener =
        new ServiceListener() {
          @Override
          public void serviceAdded(ServiceEvent event) {
            next.requestServiceInfo(event.getType(), event.getName(), true, 1);
          }

          @Override
          public void serviceRemoved(ServiceEvent event) {
            lost.accept(event.getInfo());
          }

          @Override
          public void serviceResolved(ServiceEvent event) {
            found.accept(event.getInfo());
          }
        };
    config.browse().forEach(type -> next.addServiceListener(type + ".local.", listener));
  }

  /** Polls JmDNS, which does not report every change of a known instance. */
  void refresh(ServiceInstance instance) {
    if (jmdns != null) {
      String type = DiscoveredInstance.type(instance) + ".local.";
      Optional.ofNullable(jmdns.getServiceInfo(type, DiscoveredInstance.name(instance), true, 1))
          .ifPresent(found);
    }
  }

  long restarts() {
    return Math.max(0, starts - 1);
  }

  @Override
  public void close() {
    if (jmdns != null) {
      jmdns.close();
      jmdns = null;
    }
  }
}
