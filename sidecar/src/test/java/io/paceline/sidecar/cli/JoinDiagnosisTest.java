package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.Paceline;
import io.paceline.sidecar.agent.Agent;
import io.paceline.testing.Secrets;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Follows the reason why an agent cannot join to each kind of client. */
@Timeout(120)
class JoinDiagnosisTest {
  @ParameterizedTest
  @CsvSource({
    "--key-file KEY, a member whose key this one lacks",
    "--cluster other, the cluster names differ"
  })
  void every_client_learns_why_the_seed_rejects_the_agent(
      String seedOptions, String cause, @TempDir Path directory) throws Exception {
    Path key = Secrets.write(directory.resolve("key"), "cg8StVXbQJ0gPvMd9o7yrg==");
    try (Agent seed = Agents.start("seed", seedOptions.replace("KEY", key.toString()));
        Agent agent = Agents.start("a", "--join " + Agents.gossip(seed));
        Paceline application = Paceline.builder().agent(Agents.http(agent)).start()) {
      String[] expected = {"could not join " + Agents.gossip(seed), cause};

      await().untilAsserted(() -> assertThat(Agents.run(agent, "status").out()).contains(expected));
      assertThat(httpBody(agent)).contains(expected);
      assertThat(dnsOptions(agent)).contains(expected);
      await()
          .untilAsserted(
              () -> {
                assertThatThrownBy(() -> application.service("web").await(Duration.ZERO))
                    .hasMessageContaining("the agent reports: ")
                    .hasMessageContainingAll(expected);
                assertThat(application.catalog().snapshot().sourceFreshness().reason())
                    .contains(expected);
              });
    }
  }

  private static String httpBody(Agent agent) throws IOException, InterruptedException {
    URI uri = URI.create("http://" + Agents.http(agent) + "/v1/health/service/web");
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private static String dnsOptions(Agent agent) throws IOException {
    Name name = Name.fromString("web.service.consul.");
    Message query = Message.newQuery(Record.newRecord(name, Type.A, DClass.IN));
    query.addRecord(new OPTRecord(512, 0, 0), Section.ADDITIONAL);
    byte[] sent = query.toWire();
    DatagramPacket response = new DatagramPacket(new byte[512], 512);
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout(60_000);
      socket.send(new DatagramPacket(sent, sent.length, agent.dnsAddress()));
      socket.receive(response);
    }
    byte[] received = Arrays.copyOf(response.getData(), response.getLength());
    return new Message(received).getOPT().getOptions().toString();
  }
}
