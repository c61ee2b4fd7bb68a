package io.paceline.sidecar.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.paceline.AgentlessConfig;
import io.paceline.Paceline;
import io.paceline.dns.config.DnsConfig;
import io.paceline.gossip.GossipConfig;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Secrets;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link Paceline.Builder#environment} reads the agent's variables as the agent does. */
class LibraryVariablesTest {
  /** Their values are certificates; a failure shows that both programs read the file. */
  private static final List<String> TLS_FILES =
      List.of("PACELINE_CONSUL_CA_FILE", "PACELINE_CONSUL_CERT_FILE", "PACELINE_CONSUL_KEY_FILE");

  @TempDir Path directory;

  /** Each value differs from the default. */
  private Map<String, String> shared() throws IOException {
    Path key =
        Secrets.write(directory.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    Path token = Files.writeString(directory.resolve("token"), "secret\n");
    Map<String, String> all = new HashMap<>();
    all.put("PACELINE_NODE", "web-1");
    all.put("PACELINE_DC", "east");
    all.put("PACELINE_BIND", "127.0.0.0/8:7000");
    all.put("PACELINE_ADVERTISE", "10.0.0.5");
    all.put("PACELINE_JOIN", "seed-1,seed-2:7001");
    all.put("PACELINE_KEY_FILE", key.toString());
    all.put("PACELINE_DATA_DIR", directory.resolve("data").toString());
    all.put("PACELINE_CLUSTER", "shop");
    all.put("PACELINE_TAG", "role=a,b=c");
    all.put("PACELINE_PROFILE", "wan");
    all.put("PACELINE_ALLOW", "10.0.0.0/8,127.0.0.0/8");
    all.put("PACELINE_ALLOW_UNENCRYPTED", "true");
    all.put("PACELINE_DNS", ":5300");
    all.put("PACELINE_DNS_DOMAIN", "shop.test");
    all.put("PACELINE_CONSUL", "c1,c2:8501");
    all.put("PACELINE_CONSUL_REGISTER", "false");
    all.put("PACELINE_CONSUL_TOKEN_FILE", token.toString());
    all.put("PACELINE_CONSUL_TLS_SERVER_NAME", "server.east.consul");
    return all;
  }

  @Test
  void variables_have_the_same_meaning() throws IOException {
    Map<String, String> variables = shared();
    assertThat(settings(Paceline.builder().environment(variables)))
        .isEqualTo(settings(Agents.options("", variables).paceline()));
  }

  @Test
  void every_other_option_of_the_agent_is_rejected_by_name() throws IOException {
    Map<String, String> shared = shared();
    List<String> all =
        Agents.allFlags().stream()
            .map(flag -> "PACELINE_" + flag.substring(2).toUpperCase(Locale.ROOT).replace('-', '_'))
            .toList();
    assertThat(all).containsAll(shared.keySet()).containsAll(TLS_FILES);
    for (String name : all) {
      if (!shared.containsKey(name)) {
        Map<String, String> variables = Map.of("PACELINE_CONSUL", "c1", name, "missing");
        Throwable failure = catchThrowable(() -> Paceline.builder().environment(variables));
        assertThat(failure).as(name).isNotNull();
        assertThat(String.valueOf(failure.getMessage()).contains("cannot use " + name))
            .as("%s: %s", name, failure)
            .isEqualTo(!TLS_FILES.contains(name));
      }
    }
  }

  /** What the builder would start, as far as a variable can change it. */
  private static List<Object> settings(Paceline.Builder builder) throws IOException {
    List<Object> values = new ArrayList<>();
    builder
        .gossip(own -> add(values, own.build()).toBuilder())
        .dns(own -> add(values, own.build()).toBuilder())
        .consul(own -> add(values, own.build()).toBuilder())
        .validate();
    return values;
  }

  private static GossipConfig add(List<Object> values, GossipConfig gossip) {
    GossipConfig plain = GossipConfig.builder("plain").build();
    // Whole configurations, to compare the keys too; no variable of the library sets these.
    values.add(
        gossip.toBuilder()
            .checkTargets(InetAddress::isLoopbackAddress)
            .wan(plain.wan())
            .agent(false)
            .build());
    return gossip;
  }

  private static DnsConfig add(List<Object> values, DnsConfig dns) {
    values.addAll(List.of(dns.bind(), dns.domain()));
    return dns;
  }

  private static AgentlessConfig add(List<Object> values, AgentlessConfig consul) {
    values.addAll(
        List.of(
            consul.servers().servers(),
            consul.servers().token().secret(),
            consul.servers().tlsServerName(),
            consul.reads(),
            consul.source(),
            consul.register()));
    return consul;
  }
}
