package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.testing.Interop;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Runs a bridge on the loopback interface. Probing and the retry take seconds. */
@Interop
class MdnsBridgeTest {
  private final AtomicBoolean failNextRead = new AtomicBoolean();

  private ServiceCatalog withFailingRead(ServiceCatalog catalog) {
    return (ServiceCatalog)
        Proxy.newProxyInstance(
            ServiceCatalog.class.getClassLoader(),
            new Class<?>[] {ServiceCatalog.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("snapshot") && failNextRead.getAndSet(false)) {
                throw new OutOfMemoryError("thrown by the test");
              }
              return method.invoke(catalog, arguments);
            });
  }

  @Test
  void instance_that_is_deregistered_while_the_heap_is_full_is_withdrawn_afterwards() {
    MdnsConfig config =
        MdnsConfig.builder()
            .links(List.of(InetAddress.getLoopbackAddress()))
            .publish(List.of("web"))
            .build();
    try (InMemoryCatalog catalog = InMemoryCatalog.create()) {
      catalog.register("web", 8080);
      try (MdnsBridge bridge =
          MdnsBridge.start(
              config, catalog.node().name(), withFailingRead(catalog), catalog.registry())) {
        await().untilAsserted(() -> assertThat(bridge.published()).hasSize(1));

        failNextRead.set(true);
        catalog.registry().deregister("web").join();

        await().untilAsserted(() -> assertThat(bridge.published()).isEmpty());
        assertThat(failNextRead).isFalse();
      }
    }
  }
}
