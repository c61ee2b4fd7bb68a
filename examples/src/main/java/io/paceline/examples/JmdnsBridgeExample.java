package io.paceline.examples;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.dns.JmdnsBridge;
import io.paceline.dns.MdnsConfig;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import javax.jmdns.JmDNS;
import javax.jmdns.ServiceInfo;

/**
 * An application that already runs JmDNS hands it to Paceline, which publishes and imports through
 * it. Everything stays on the loopback interface.
 */
public final class JmdnsBridgeExample {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private JmdnsBridgeExample() {}

  @SuppressWarnings("try") // the bridge only has to stay open
  public static void main(String[] args) throws Exception {
    InetAddress link = InetAddress.getLoopbackAddress();
    MdnsConfig config =
        MdnsConfig.builder().publish(List.of("web")).browse(List.of("_ipp._tcp")).build();

    try (JmDNS device = JmDNS.create(link, "printer"); // normally on another host
        JmDNS jmdns = JmDNS.create(link, "shop"); // the application's own
        InMemoryCatalog catalog = InMemoryCatalog.create();
        JmdnsBridge bridge =
            JmdnsBridge.start(jmdns, config, catalog.node().name(), catalog, catalog.registry())) {
      catalog.register("web", 8080);
      device.registerService(ServiceInfo.create("_ipp._tcp.local.", "Printer", 631, "rp=queue"));

      ServiceEntry printer = ServiceChooser.builder(catalog, "ipp").build().await(TIMEOUT);
      System.out.println("imported " + printer.instance().id() + " at " + printer.uri("ipp"));
      ServiceInfo web =
          device.getServiceInfo("_web._tcp.local.", "web-localhost", TIMEOUT.toMillis());
      System.out.println("the device found " + web.getName() + " at " + web.getServer());
    }
  }
}
