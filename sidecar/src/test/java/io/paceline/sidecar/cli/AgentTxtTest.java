package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.sidecar.agent.Agent;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** What an agent shows of a registration in TXT at the service's name. */
class AgentTxtTest {
  private static final String WEB =
      """
      {"Name": "web", "Port": 8080, "Attributes": {"path": "/cart"},
       "Tags": ["v2"], "Meta": {"owner": "shop"}}
      """;

  @Test
  void attributes_are_served_without_any_option() throws Exception {
    assertThat(txtOfAgent(""))
        .containsExactly("srv-target=n.node.dc1.consul.", "srv-port=8080", "path=/cart");
  }

  @Test
  void option_adds_tags_and_meta() throws Exception {
    assertThat(txtOfAgent(" --dns-txt-tags-and-meta"))
        .endsWith("path=/cart", "tag.0=v2", "meta.owner=shop");
  }

  private static List<String> txtOfAgent(String options) throws Exception {
    String line = "--node n --bind 127.0.0.1:0 --dns 127.0.0.1:0 --http 127.0.0.1:0" + options;
    AgentArguments arguments = AgentArguments.readPlain(List.of(line.split(" "))).orElseThrow();
    try (Agent agent = Agent.start(AgentRun.config(arguments))) {
      register(agent);
      var resolver = new SimpleResolver(agent.dnsAddress());
      resolver.setTimeout(Duration.ofMinutes(1));
      Name name = Name.fromString("_web._tcp.service.consul.");
      Message response =
          resolver.send(Message.newQuery(Record.newRecord(name, Type.TXT, DClass.IN)));
      assertThat(response.getSection(Section.ANSWER)).hasSize(1);
      return ((TXTRecord) response.getSection(Section.ANSWER).get(0)).getStrings();
    }
  }

  private static void register(Agent agent) throws Exception {
    String api = "http://127.0.0.1:" + agent.httpAddress().getPort() + "/v1/agent/service/register";
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(api))
            .PUT(HttpRequest.BodyPublishers.ofString(WEB))
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as("%s", response.body()).isEqualTo(200);
  }
}
