package io.paceline.sidecar.e2e;

import static io.paceline.sidecar.e2e.DnsClient.UDP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Http;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/** Tests a node that runs no agent of its own, such as a managed database. */
class ExternalNodeTest {
  private static final String DATABASE =
      """
      {"Node": "rds", "Address": "10.0.0.9", "Service": {"Service": "db", "Port": 5432}}
      """;

  @Test
  void resolves_at_every_agent_until_the_agent_that_registered_it_leaves() throws IOException {
    try (Agent a = Agents.start("a", "");
        Agent b = Agents.start("b", "--join " + Agents.gossip(a));
        Agent owner = Agents.start("owner", "--join " + Agents.gossip(a))) {
      await().ignoreExceptions().untilAsserted(() -> Http.get(url(owner, "/readyz")));
      assertThat(register(owner)).isEqualTo(200);

      List<String> address = List.of("10.0.0.9");
      InetSocketAddress dns = a.dnsAddress();
      await().until(() -> UDP.answer(dns, "db.service.consul", Type.A).equals(address));
      await().until(() -> UDP.answer(b.dnsAddress(), "rds.node.consul", Type.A).equals(address));
      assertThat(UDP.answer(dns, "db.service.consul", Type.SRV))
          .containsExactly("1 1 5432 rds.node.dc1.consul.");
      assertThat(register(a)).as("at another agent").isEqualTo(409);

      Agents.run(owner, "leave");
      await().until(() -> UDP.query(dns, "rds.node.consul", Type.A).getRcode() == Rcode.NXDOMAIN);
    }
  }

  private static int register(Agent agent) throws IOException {
    return Http.send("PUT", url(agent, "/v1/catalog/register"), DATABASE).statusCode();
  }

  private static String url(Agent agent, String path) {
    return "http://" + Agents.http(agent) + path;
  }
}
