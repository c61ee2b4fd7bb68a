package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.Promise;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** Tests the agent's DNS options over real sockets. */
class AgentDnsTest {
  private static final String WEB =
      """
      {"Name": "web", "Port": 8080, "Tags": ["v2"],
       "Meta": {"path": "/cart", "user.password": "x", "owner": "shop"}}
      """;

  @Test
  @Promise("D1")
  void txt_has_the_meta_but_no_secret_without_any_option() throws Exception {
    assertThat(txtOfAgent(""))
        .containsExactly(
            "srv-target=n.node.dc1.consul.", "srv-port=8080", "path=/cart", "owner=shop");
  }

  @Test
  void option_selects_the_keys_in_txt() throws Exception {
    assertThat(txtOfAgent("--dns-txt-keys own*")).endsWith("srv-port=8080", "owner=shop");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--http-anonymous register:* | false",
        "--http-anonymous read,register:* | true",
        "--http-anonymous register:* --dns-txt-keys * | true",
        "--http-anonymous register:* --dns-txt-keys owner | true"
      })
  @Promise("D1")
  void txt_shows_no_metadata_by_default_if_http_clients_need_a_token_to_read(
      String options, boolean shown) throws Exception {
    assertThat(txtOfAgent(options).contains("owner=shop")).isEqualTo(shown);
  }

  @Test
  @Promise("D1")
  void node_tags_pass_the_same_filter_and_never_accompany_an_address() throws Exception {
    String tags = "--tag rack=r1 --tag deploy-token=x";
    try (Agent all = Agents.start("n", tags);
        Agent none = Agents.start("n", tags + " --dns-txt-keys none")) {
      assertThat(query(all, "n.node.consul.", Type.TXT).getSection(Section.ANSWER))
          .map(Record::rdataToString)
          .containsExactlyInAnyOrder("rack=r1", "dc=dc1");
      assertThat(query(all, "n.node.consul.", Type.A).getSection(Section.ADDITIONAL))
          .noneMatch(TXTRecord.class::isInstance);
      assertThat(query(none, "n.node.consul.", Type.TXT).getSection(Section.ANSWER)).isEmpty();
    }
  }

  @Test
  void the_consul_service_resolves_but_is_not_listed() throws Exception {
    try (Agent agent = Agents.start("n", "")) {
      register(agent, WEB);
      Message types = query(agent, "_services._dns-sd._udp.consul.", Type.PTR);
      assertThat(types.getSection(Section.ANSWER))
          .map(Record::rdataToString)
          .containsExactly("_web._tcp.consul.");
      assertThat(query(agent, "consul.service.consul.", Type.A).getSection(Section.ANSWER))
          .hasSize(1);
    }
  }

  @Test
  void a_servfail_shows_in_the_metrics() throws Exception {
    try (Agent agent = Agents.start("n", "--join 127.0.0.1:" + Ports.free())) {
      assertThat(query(agent, "web.service.consul.", Type.A).getRcode()).isEqualTo(Rcode.SERVFAIL);
      URI metrics = URI.create("http://127.0.0.1:" + agent.httpAddress().getPort() + "/metrics");
      assertThat(metrics.toURL().openStream())
          .asString(StandardCharsets.UTF_8)
          .contains(
              "paceline_dns_errors_total{node=\"n\",rcode=\"servfail\"} 1.0",
              "paceline_dns_queries_total{node=\"n\",transport=\"udp\"} 1.0",
              "paceline_dns_internal_errors_total{node=\"n\"} 0.0");
    }
  }

  @Test
  @Interop
  void agent_answers_as_the_options_say() throws Exception {
    try (Agent agent =
        Agents.start(
            "n",
            "--dns-domain corp,consul --dns-only-passing --dns-node-ttl 7s"
                + " --dns-service-ttl we*=30s,web=20s,*=5s"
                + " --dns-record-limit 2 --dns-negative-ttl 9s")) {
      for (int i = 1; i <= 3; i++) {
        register(agent, "{'Name':'web','ID':'w" + i + "','Address':'10.0.0." + i + "','Port':80}");
      }
      register(agent, "{'Name':'wet','Port':81,'Check':{'TTL':'1h','Status':'passing'}}");
      register(agent, "{'Name':'ill','Port':82,'Check':{'TTL':'1h','Status':'warning'}}");

      assertThat(answers(agent, "n.node.corp", "A")).containsExactly("n.node.corp. 7 A 127.0.0.1");
      assertThat(answers(agent, "web.service.corp", "A"))
          .hasSize(2)
          .allMatch(record -> record.startsWith("web.service.corp. 20 A 10.0.0."));
      assertThat(answers(agent, "wet.service.consul", "SRV")).hasSize(1);
      assertThat(answers(agent, "wet.service.consul", "A"))
          .containsExactly("wet.service.consul. 30 A 127.0.0.1");
      assertThat(answers(agent, "web.service.corp", "SRV", "+noedns")).hasSize(2);
      assertThat(answers(agent, "web.service.corp", "SRV", "+tcp")).hasSize(2);
      assertThat(answers(agent, "ill.service.corp", "SRV")).isEmpty();
      assertThat(answers(agent, "ill.service.corp", "SRV", "+authority"))
          .singleElement()
          .asString()
          .startsWith("corp. 9 SOA ns.corp. hostmaster.corp.")
          .endsWith(" 3600 600 86400 9");
    }
  }

  @Test
  @Interop
  void other_names_are_forwarded_to_the_recursors() throws Exception {
    try (Agent other = Agents.start("n", "--dns-domain corp");
        Agent agent =
            Agents.start("n", "--dns-recursor 127.0.0.1:" + other.dnsAddress().getPort())) {
      register(other, "{'Name':'web','Address':'10.0.0.1','Port':80}");
      assertThat(answers(agent, "web.service.corp", "A"))
          .containsExactly("web.service.corp. 0 A 10.0.0.1");
      assertThat(answers(other, "web.service.consul", "A")).as("has no recursor").isEmpty();
    }
  }

  private static List<String> txtOfAgent(String options) throws Exception {
    try (Agent agent = Agents.start("n", options)) {
      register(agent, WEB);
      Message response = query(agent, "_web._tcp.service.consul.", Type.TXT);
      assertThat(response.getSection(Section.ANSWER)).hasSize(1);
      return ((TXTRecord) response.getSection(Section.ANSWER).get(0)).getStrings();
    }
  }

  private static Message query(Agent agent, String name, int type) throws IOException {
    var resolver = new SimpleResolver(agent.dnsAddress());
    resolver.setTimeout(Duration.ofMinutes(1));
    return resolver.send(
        Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN)));
  }

  private static void register(Agent agent, String json) throws Exception {
    Agents.put(agent, "service/register", json);
  }

  /** Runs dig and returns each record in the answer section as "name TTL type data". */
  private static List<String> answers(Agent agent, String... question) throws IOException {
    List<String> words = new ArrayList<>(List.of(RealProgram.DIG.path().toString(), "@127.0.0.1"));
    words.addAll(List.of("-p", Integer.toString(agent.dnsAddress().getPort())));
    words.addAll(List.of("+noall", "+answer", "+nocl", "+tries=1"));
    words.addAll(List.of(question));
    Process dig = new ProcessBuilder(words).redirectErrorStream(true).start();
    String text = new String(dig.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return text.lines().map(line -> line.replaceAll("\\s+", " ")).toList();
  }
}
