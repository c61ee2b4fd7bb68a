package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the server in its own network namespace, where port 53 and all addresses are available. */
@Interop
class NamespaceTest {
  /**
   * Sets up the private network and mount namespaces. They need no cleanup, because they disappear
   * when their last process exits.
   */
  private static final String SETUP =
      "ip link set lo up && mount --bind \"$0\" /etc/resolv.conf && exec \"$@\"";

  @TempDir Path folder;

  @Test
  void getent_curl_the_jvm_and_prometheus_find_a_service_by_the_hosts_resolver() throws Exception {
    String unshare = RealProgram.UNSHARE.path().toString();
    RealProgram.CURL.path();
    String prometheus = RealProgram.PROMETHEUS.path().toString();
    Path resolver = Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
    String output =
        Output.of(
            List.of(
                unshare,
                "--net",
                "--mount",
                "sh",
                "-c",
                SETUP,
                resolver.toString(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                ResolverClients.class.getName(),
                prometheus,
                folder.toString()));
    assertThat(output)
        .containsPattern("getent web: 127\\.0\\.0\\.1 +STREAM web\\.service\\.consul")
        .containsPattern("getent six: 2001:db8::6 +STREAM six\\.service\\.consul")
        .containsPattern("(?m)^getent nosuch: $")
        .containsPattern("prometheus: http://n1\\.node\\.dc1\\.consul:[0-9]+/metrics")
        .contains("curl: hello|")
        .contains("jvm: [web.service.consul/127.0.0.1]")
        .contains("reverse: n6.node.dc1.consul")
        .contains("failures: 0");
  }

  @Test
  void address_that_appears_later_responds_from_itself() throws Exception {
    String unshare = RealProgram.UNSHARE.path().toString();
    String ip = RealProgram.IP.path().toString();
    List<String> command =
        new ArrayList<>(
            List.of(unshare, "--net", "sh", "-c", "ip link set lo up && exec \"$0\" \"$@\""));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.startsWith("--enable-native-access"))
        .forEach(command::add);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(LaterAddresses.class.getName(), ip));
    String output = Output.of(command);
    assertThat(output)
        .containsPattern("epoll 10\\.9\\.0\\.[0-9] 1\n")
        .containsPattern("epoll 10\\.9\\.1\\.[0-9] 1\n")
        .containsPattern("epoll 10\\.8\\.0\\.[0-9] 1\n")
        .containsPattern("epoll fd00::[0-9] [0-9]+\n")
        .containsPattern("nio fd00::[0-9] [0-9]+\n")
        .containsPattern("nio 10\\.9\\.0\\.[0-9] [0-9]+\n")
        .doesNotContain("never");
  }
}
