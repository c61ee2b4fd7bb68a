package io.paceline.sidecar.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.consul.settings.ConsulToken;
import io.paceline.settings.Settings;
import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.GeneratedPage;
import io.paceline.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsulSettingsTest {
  private static final String KEY = "c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0";

  @TempDir private Path directory;
  @TempDir private Path data;

  @BeforeEach
  void writeClient() throws IOException {
    write(
        "a.hcl",
        "data_dir = '%s' bind_addr = '127.0.0.1' retry_join = ['192.0.2.1']"
            .formatted(data.toString().replace('\\', '/')));
  }

  @Test
  void files_are_merged_in_name_order_and_flags_override_them() throws IOException {
    write(
        "b.hcl",
        "node_name = 'b' datacenter = 'EU' node_meta { Rack = '1', 'a.b' = '' } ports { dns = 53 }");
    write(
        "c.json",
        "{'Node_Name': ['c'], 'datacenter': null, 'node_meta': [{'Rack': '2'}], 'ports': {'http': 80}, 'retry_join': ['[fd00::2]:9301', '127.0.0.1']}");
    write("d.yaml", "not read by Consul");
    assertThat(read().texts())
        .containsEntry(Settings.NODE, List.of("c"))
        .containsEntry(Settings.DC, List.of("eu"))
        .containsEntry(Settings.CONSUL_NODE_META, List.of("Rack=2", "a.b="))
        .containsEntry(Settings.BIND, List.of("127.0.0.1:8301"))
        .containsEntry(Settings.DNS, List.of("127.0.0.1:53"))
        .containsEntry(AgentSettings.HTTP, List.of("127.0.0.1:80"))
        .containsEntry(Settings.CONSUL, List.of("http://192.0.2.1:8500", "http://[fd00::2]:8500"))
        .containsKey(Settings.CONSUL_LAN)
        .doesNotContainKey(Settings.DATA_DIR);
    assertThat(read("--node", "d").consulReport())
        .contains("node_name: irrelevant: overridden by --node");
  }

  @Test
  void each_key_is_reported_and_no_secret_is_shown() throws IOException {
    write(
        "b.hcl",
        "encrypt = '"
            + KEY
            + "' acl { tokens { agent = 'secret' } } server = false connect { enabled = true } watches = [{type = 'key', token = 'secret'}]");
    OptionSources sources = read("--consul", "http://user:secret@proxy");
    assertThat(sources.consulReport() + sources.yaml("a"))
        .contains(
            "encrypt: applied",
            "acl.tokens.agent: applied",
            "server: irrelevant",
            "watches.type: unsupported")
        .doesNotContain(KEY, "secret");
    assertThat(options().get(Settings.KEY)).contains(KEY);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      server = true                                  | keep Consul on this host
      auto_encrypt { tls = true }                    | --consul-cert-file
      http_config { block_endpoints = ['/v1/kv'] }   | --http-anonymous
      addresses { http = 'unix:///run/consul' }      | give --http
      advertise_addr = '{{ printf }}'                | give --advertise
      dns_config { alow_stale = true }               | b.hcl:1:14: unknown key
      auto_config { enabled = true }                 | set retry_join
      service { name = 'a' address = '0.0.0.0' }     | remove the address
      node_meta = 'a'                                | takes a mapping
      service { name = 'a' connect { sidecar_service {} } } | no service mesh
      check { id = 'a' args = ['true'] interval = '1s' }    | --enable-local-script-checks
      check { id = 'a' service_id = 'b' ttl = '1s' }        | define that service
      """)
  void an_unusable_configuration_stops_the_start_with_a_remedy(String text, String remedy)
      throws IOException {
    write("b.hcl", text);
    assertThatThrownBy(() -> Agent.start(options())).hasMessageContaining(remedy);
  }

  @Test
  void a_seed_without_a_port_has_the_local_gossip_port() throws IOException {
    write("b.hcl", "ports { serf_lan = 9301 }");
    assertThat(read().texts()).containsEntry(Settings.JOIN, List.of("192.0.2.1:9301"));
  }

  @Test
  void one_flag_replaces_cloud_auto_join() throws IOException {
    write("a.hcl", "retry_join = ['provider=aws secret_access_key=x']");
    assertThatThrownBy(options()::member).hasMessageContaining("give --consul");
    assertThat(read("--consul", "192.0.2.7:80").texts())
        .containsEntry(Settings.JOIN, List.of("192.0.2.7:8301"));
  }

  @Test
  void tls_to_the_servers_is_dropped_only_for_an_explicit_http_url() throws IOException {
    write("b.hcl", "ca_file = 'old' verify_outgoing = true tls { defaults { ca_file = 'new' } }");
    assertThat(read().texts())
        .containsEntry(Settings.CONSUL, List.of("https://192.0.2.1:8501"))
        .containsEntry(Settings.CONSUL_CA_FILE, List.of("new"))
        .containsEntry(Settings.CONSUL_TLS_SERVER_NAME, List.of("server.dc1.consul"));
    assertThat(read("--consul", "http://a:8500").texts())
        .doesNotContainKey(Settings.CONSUL_CA_FILE);
  }

  @Test
  void a_certificate_that_replaces_auto_encrypt_is_used_for_https() throws IOException {
    write("b.hcl", "auto_encrypt { tls = true } ca_file = 'ca'");
    assertThat(read("--consul-cert-file", "own").texts())
        .containsEntry(Settings.CONSUL, List.of("https://192.0.2.1:8501"));
  }

  @Test
  void consuls_address_variable_is_never_silent_and_never_turns_tls_off() throws IOException {
    Map<String, String> shell = Map.of("CONSUL_HTTP_ADDR", "http://192.0.2.9:8500");
    assertThat(Agents.flags().read(shell).warnings()).singleElement().asString().contains("unset");
    assertThat(
            Agents.flags("--consul", "a").read(Map.of("CONSUL_HTTP_ADDR", "tcp://:x")).warnings())
        .isEmpty();

    write("b.hcl", "verify_outgoing = true");
    assertThat(Agents.flags("--consul-config-dir", directory.toString()).read(shell).texts())
        .containsEntry(Settings.CONSUL, List.of("https://192.0.2.1:8501"));
  }

  @Test
  void consuls_data_directory_is_read_but_cannot_be_ours() throws IOException {
    write(
        "b.hcl",
        "encrypt = '" + KEY + "' acl { enable_token_persistence = true tokens { agent = 'old' } }");
    Files.writeString(data.resolve("node-id"), "AB\n");
    Files.writeString(data.resolve("acl-tokens.json"), "{\"agent\": \"new\"}");
    Files.createFile(Files.createDirectory(data.resolve("serf")).resolve("local.keyring"));
    assertThat(read("--tag", "a=b").texts())
        .containsEntry(Settings.TAG, List.of("a=b", "id=ab"))
        .containsEntry(Settings.CONSUL_TOKEN, List.of("new"))
        .containsKey(Settings.KEY_FILE)
        .doesNotContainKey(Settings.KEY);
    assertThatThrownBy(read("--data-dir", data + "/sub").consul()::requireUsable)
        .hasMessageContaining("outside");
  }

  @Test
  void a_reload_applies_a_new_token() throws IOException {
    write("b.hcl", "acl_token = 'old'");
    AgentOptions options = options();
    ConsulToken token = options.member().consul().orElseThrow().servers().token();
    write("b.hcl", "acl_token = 'new' node_name = 'b'");
    assertThat(options.apply(options.reread()).needRestart()).containsExactly("node");
    assertThat(List.of(token, options.defaultToken(), options.serviceToken()))
        .extracting(ConsulToken::secret)
        .containsOnly("new");
  }

  @Test
  void our_own_file_overrides_the_directory_in_consuls_spelling() throws IOException {
    write("b.hcl", "translate_wan_addrs = true ports { http = 80 }");
    Path own = write("own.yaml", "translate_wan_addrs: false\nports: {http: 81}");
    OptionSources sources = read("--config", own.toString());
    sources.consul().requireUsable();
    assertThat(sources.texts()).containsEntry(AgentSettings.HTTP, List.of("127.0.0.1:81"));
    assertThat(
            HostAgent.find(Map.of("PACELINE_CONFIG", own.toString()))
                .orElseThrow()
                .address()
                .getPort())
        .isEqualTo(81);
  }

  @Test
  void consuls_variables_name_the_servers_unless_they_name_this_agent() {
    AgentOptions remote =
        Agents.options(
            "",
            Map.of(
                "CONSUL_HTTP_ADDR",
                "192.0.2.1:443",
                "CONSUL_HTTP_SSL",
                "true",
                "CONSUL_CACERT",
                "ca.pem",
                "CONSUL_HTTP_AUTH",
                "me:a b@"));
    assertThat(remote.get(Settings.CONSUL)).contains(List.of("https://me:a%20b%40@192.0.2.1:443"));
    assertThat(remote.get(Settings.CONSUL_CA_FILE)).contains(Path.of("ca.pem"));
    assertThat(
            Agents.options("", Map.of("CONSUL_HTTP_ADDR", "http://127.0.0.1:8500"))
                .get(Settings.CONSUL))
        .isEmpty();
  }

  @Test
  void the_page_of_keys_is_current() throws IOException {
    for (String label :
        Stream.of(ConsulKeys.Use.values()).map(use -> use.label).distinct().toList()) {
      String rows =
          ConsulKeys.ROWS.stream()
              .filter(row -> row.use().label.equals(label))
              .map(
                  row ->
                      "\n| `"
                          + String.join("`, `", row.keys())
                          + "` | "
                          + row.description()
                              .replaceAll("'(\\b[a-z][a-z -]+)'|(--[a-z-]+|http://)", "`$1$2`")
                          + " |")
              .collect(Collectors.joining());
      GeneratedPage.assertCurrent(
          Repository.ROOT.resolve("docs/reference/consul-configuration.md"),
          label,
          "| Keys | In Paceline |\n|---|---|" + rows);
    }
  }

  @Test
  void warns_if_dns_may_use_another_token_than_in_consul() throws IOException {
    ConsulToken agent = ConsulToken.of("agent");
    assertThat(options().dnsTokenWarning(agent, ConsulToken.NONE)).isPresent();
    assertThat(options().dnsTokenWarning(agent, agent)).isEmpty();
    assertThat(options().dnsTokenWarning(ConsulToken.NONE, ConsulToken.NONE)).isEmpty();
    write("b.hcl", "acl { tokens { dns = 'dns' } }");
    assertThat(options().dnsTokenWarning(agent, agent)).isPresent();
  }

  private AgentOptions options() {
    return Agents.options("--consul-config-dir " + directory);
  }

  private OptionSources read(String... flags) {
    return Agents.flags(flags).read(Map.of("PACELINE_CONSUL_CONFIG_DIR", directory.toString()));
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text.replace('\'', '"'));
  }
}
