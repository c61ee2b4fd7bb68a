package io.paceline;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs on a host whose own name resolves to 127.0.1.1, as on Debian. Needs root. */
@Interop
class HostsFileInteropTest {
  @AutoClose private final IsolatedHost host = new IsolatedHost();

  @TempDir Path logs;

  HostsFileInteropTest() throws IOException {
    host.ip("address add 10.0.0.5/32 dev lo");
    host.replace("/etc/hosts", "127.0.0.1 localhost\n127.0.1.1 app1\n10.0.0.6 db1\n");
    host.replace("/etc/resolv.conf", "nameserver 10.0.0.5\n"); // refuses every query
  }

  /** Advertises its argument, and serves two instances at host names. */
  static final class Application {
    public static void main(String[] args) throws IOException {
      try (Paceline paceline =
          Paceline.builder()
              .advertise(args[0])
              .dns(dns -> dns.bind(new InetSocketAddress("0.0.0.0", 8600)))
              .start()) {
        paceline.register(ServiceInstance.builder("web").address("app1").port(80).build());
        paceline.register(ServiceInstance.builder("db").address("db1").port(5432).build());
        System.out.println("started");
        System.in.readAllBytes();
      }
    }
  }

  @Test
  void only_a_client_on_loopback_gets_a_loopback_address() throws IOException {
    start("localhost").awaitOutput("started");

    for (String type : List.of("A", "SRV")) {
      assertThat(dig("127.0.0.1", "web", type)).contains("127.0.1.1");
      assertThat(dig("10.0.0.5", "web", type)).contains("app1.").doesNotContain("127.0.1.1");
      assertThat(dig("10.0.0.5", "db", type)).contains("10.0.0.6");
    }
  }

  @Test
  void a_name_that_resolves_to_loopback_is_not_advertised() throws IOException {
    ChildProcess application = start("app1");

    assertThat(application.awaitExit()).isNotZero();
    assertThat(application.output()).contains("advertise", "\"app1\" resolves to 127.0.1.1");
  }

  private ChildProcess start(String advertised) throws IOException {
    return host.start(
        List.of(IsolatedHost.java(Application.class, advertised)), logs.resolve("app"));
  }

  private String dig(String server, String service, String type) throws IOException {
    String dig = RealProgram.DIG.path().toString();
    return host.run(dig, "@" + server, "-p", "8600", "+time=30", service + ".service.consul", type);
  }
}
