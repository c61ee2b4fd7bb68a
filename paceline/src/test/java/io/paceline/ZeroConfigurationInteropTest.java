package io.paceline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceInstance;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Starts appliances that know only their key, on a cable that has no addresses yet. */
@Interop
class ZeroConfigurationInteropTest {
  @AutoClose private final IsolatedHost first = new IsolatedHost();
  @AutoClose private final IsolatedHost second = new IsolatedHost();

  ZeroConfigurationInteropTest() throws IOException {
    first.connect(second, "eth0");
  }

  static final class Appliance {
    /** Takes the node's name, and optionally a variable that names the interface. */
    public static void main(String[] args) throws Exception {
      Paceline paceline =
          Paceline.builder()
              .node(args[0])
              .join("mdns")
              .key(Base64.getEncoder().encodeToString(new byte[32]))
              .mdns(mdns -> mdns.publish(List.of("web")))
              .environment(args.length > 1 ? Map.of(args[1], "eth0") : Map.of())
              .start();
      paceline.register(ServiceInstance.builder("web").port(80).meta("dnssd-name", "Box").build());
      paceline
          .catalog()
          .watch(
              "web",
              view ->
                  System.out.println(
                      "sees "
                          + view.entries().stream().map(each -> each.address()).sorted().toList()));
      System.out.println("started at " + paceline.address());
      Thread.currentThread().join();
    }
  }

  @Test
  void appliances_wait_then_use_link_local_addresses_and_then_their_leases() throws IOException {
    ChildProcess a = start(first, "a");
    first.ip("address add 169.254.7.1/16 dev eth0 scope link");
    second.ip("address add 169.254.7.2/16 dev eth0 scope link");
    awaitName(second, "169.254.7.1", "Box");

    start(second, "b", "PACELINE_MDNS");
    a.awaitOutput("sees [169.254.7.1, 169.254.7.2]");
    awaitName(first, "169.254.7.2", "Box\\032\\(2\\)");
    awaitName(second, "169.254.7.1", "Box");

    first.ip("address add 10.99.0.1/24 dev eth0");
    second.ip("address add 10.99.0.2/24 dev eth0");
    a.awaitOutput("sees [10.99.0.1, 10.99.0.2]");
  }

  @Test
  void an_interface_may_be_named_before_it_has_an_address() throws IOException {
    first.ip("link set dev eth0 down"); // which also removes the IPv6 addresses
    ChildProcess a = start(first, "a", "PACELINE_BIND");
    start(second, "b", "PACELINE_ADVERTISE");

    first.ip("link set dev eth0 up");
    first.ip("address add 10.99.0.1/24 dev eth0");
    second.ip("address add 10.99.0.2/24 dev eth0");
    a.awaitOutput("sees [10.99.0.1, 10.99.0.2]");
  }

  private static ChildProcess start(IsolatedHost host, String... arguments) throws IOException {
    return host.start(IsolatedHost.java(Appliance.class, arguments)).awaitOutput("started at");
  }

  private static void awaitName(IsolatedHost from, String server, String label) {
    String[] dig = {
      RealProgram.DIG.path().toString(),
      "-p5353",
      "@" + server,
      "+short",
      "+time=1",
      "+tries=1",
      "_web._tcp.local",
      "PTR"
    };
    await().untilAsserted(() -> assertThat(from.run(dig)).isEqualTo(label + "._web._tcp.local.\n"));
  }
}
