package io.paceline.dns.internal.mdns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.dns.JmdnsBridge;
import io.paceline.dns.MdnsConfig;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.jmdns.ServiceInfo;
import javax.jmdns.ServiceListener;
import javax.jmdns.impl.JmDNSImpl;
import javax.jmdns.impl.ServiceEventImpl;
import javax.jmdns.impl.ServiceInfoImpl;
import org.junit.jupiter.api.Test;

@Interop // JmDNS opens a multicast socket on the loopback interface
class JmdnsDriverTest {
  /** Rejects every publication, and has found one printer. */
  private static final class RejectingJmdns extends JmDNSImpl {
    final AtomicInteger rejected = new AtomicInteger();

    RejectingJmdns() throws IOException {
      super(InetAddress.getLoopbackAddress(), "app");
    }

    @Override
    public void registerService(ServiceInfo info) throws IOException {
      rejected.incrementAndGet();
      throw new IOException("rejected");
    }

    @Override
    public void addServiceListener(String type, ServiceListener listener) {
      ServiceInfo printer =
          new ServiceInfoImpl(type, "office", "", 631, 0, 0, false, new byte[0]) {
            @Override
            public InetAddress[] getInetAddresses() {
              return new InetAddress[] {InetAddress.ofLiteral("192.0.2.7")};
            }
          };
      listener.serviceResolved(new ServiceEventImpl(this, type, "office", printer));
    }
  }

  @Test
  void a_failure_to_publish_is_retried_and_does_not_stop_the_imports() throws IOException {
    MdnsConfig config =
        MdnsConfig.builder().publish(List.of("web")).browse(List.of("_ipp._tcp")).build();
    try (RejectingJmdns jmdns = new RejectingJmdns();
        InMemoryCatalog catalog = InMemoryCatalog.create()) {
      catalog.register("web", 80);
      try (var _ =
          JmdnsBridge.start(jmdns, config, catalog.node().name(), catalog, catalog.registry())) {
        await().until(() -> jmdns.rejected.get() > 1);
        await().untilAsserted(() -> assertThat(catalog.lookup("ipp").entries()).hasSize(1));
      }
    }
  }
}
