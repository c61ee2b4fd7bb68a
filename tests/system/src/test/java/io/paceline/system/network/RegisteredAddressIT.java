package io.paceline.system.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.ecwid.consul.v1.agent.model.NewService;
import io.paceline.Paceline;
import io.paceline.consul.AgentlessRegistration;
import io.paceline.consul.ConsulConfig;
import io.paceline.consul.ConsulServers;
import io.paceline.consul.ecwid.AgentlessConsul;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Registers from each entry point that has no gossip to correct its address. The host's name does
 * not resolve.
 */
@Interop
class RegisteredAddressIT {
  private static final List<String> ENTRY_POINTS = List.of("library", "agentless", "ecwid");
  private static final String SERVER = "10.1.0.1";

  @AutoClose private final IsolatedHost server = new IsolatedHost();
  @AutoClose private final IsolatedHost host = new IsolatedHost();

  @TempDir Path logs;

  RegisteredAddressIT() throws IOException {}

  static final class Application {
    public static void main(String[] args) throws IOException {
      Paceline.builder().consul(args[0]).node("library").start().register("library", 80);
      AgentlessRegistration.start(ConsulServers.of(ConsulConfig.of(args[0])), "agentless")
          .register("agentless", 80);
      NewService service = new NewService();
      service.setName("ecwid");
      AgentlessConsul.client(args[0]).agentServiceRegister(service);
      System.in.readAllBytes();
    }
  }

  @BeforeEach
  void startServer() throws IOException {
    host.replace("/etc/nsswitch.conf", "hosts: files\n");
    host.replace("/etc/hosts", "127.0.0.1 localhost\n");
    host.ip("address add 10.2.0.2/32 dev lo");
    host.connect(server, "net0");
    host.ip("address add 10.1.0.2/24 dev net0");
    server.ip("address add " + SERVER + "/24 dev net0");
    startConsul(server, "-dev", "-node=server", "-bind=" + SERVER, "-client=" + SERVER);
  }

  @Test
  void registered_address_is_logged_and_follows_the_host() throws IOException {
    ChildProcess application = startApplication(SERVER);
    awaitRegistered(application, "10.1.0.2");

    host.ip("address delete 10.1.0.2/24 dev net0");
    host.ip("address add 10.1.0.3/24 dev net0");

    awaitRegistered(application, "10.1.0.3");
    assertThat(application.output()).doesNotContain("in containers");
  }

  @Test
  void guess_is_corrected_once_localhost_responds_and_a_secondary_network_causes_a_warning()
      throws IOException {
    ChildProcess application = startApplication("localhost");
    application.awaitOutput("ecwid-10-2-0-2 in Consul is 10.2.0.2");
    startConsul(host, "-node=client", "-bind=10.1.0.2", "-data-dir=/run/consul", "-join=" + SERVER);

    awaitRegistered(application, "10.1.0.2");
    application.await(
        "a warning from each entry point",
        () ->
            application.output().lines().filter(line -> line.contains("in containers")).count()
                == ENTRY_POINTS.size());
  }

  private void startConsul(IsolatedHost at, String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of(RealProgram.CONSUL.path().toString(), "agent"));
    command.add("-hcl=disable_update_check=true");
    command.addAll(List.of(options));
    at.start(command.toArray(String[]::new)).awaitOutput("Synced node info");
  }

  private ChildProcess startApplication(String consul) throws IOException {
    return host.start(List.of(IsolatedHost.java(Application.class, consul)), logs.resolve("app"));
  }

  private void awaitRegistered(ChildProcess application, String address) {
    String curl = RealProgram.CURL.path().toString();
    for (String service : ENTRY_POINTS) {
      String url = SERVER + ":8500/v1/health/service/" + service + "?passing";
      await()
          .pollInterval(Duration.ofSeconds(1))
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(
              () -> {
                assertThat(server.run(curl, "-sS", "--noproxy", "*", url))
                    .contains("\"Address\": \"" + address + "\"");
                // The name of Ecwid's node ends in the address that it had at first.
                assertThat(application.output())
                    .containsPattern(service + "[-0-9]* in Consul is " + Pattern.quote(address));
              });
    }
  }
}
