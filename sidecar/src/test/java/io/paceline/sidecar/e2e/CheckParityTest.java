package io.paceline.sidecar.e2e;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.common.internal.tls.PemTls;
import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Http;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.TestCa;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Registers the health checks of {@code check-definitions.txt} with Paceline and with Consul, all
 * at once, and compares their statuses. {@link CheckDifference} lists the intended differences.
 */
@Interop
@Isolated("changes the trust of the JVM")
class CheckParityTest {
  private static final String REFUSED = "refused";
  private static final Pattern SERVER = Pattern.compile("<(\\w+)(:port)?>");

  /** What Paceline's output must say about these checks. */
  private static final Map<String, String> OUTPUTS =
      Map.of(
          "only HTTP/2 with TLS", "use an H2PING or GRPC check",
          "only HTTP/2 without TLS", "use an H2PING or GRPC check",
          "header to another host", "403 after a redirect",
          "wrong underscore", "does not list the name other_api",
          "gRPC unauthenticated", "UNAUTHENTICATED");

  /** A row of the table, in which {@code status} is Consul's. */
  private record Row(String name, String status, String definition) {}

  @Test
  void checks_have_the_same_status_as_in_consul_except_for_listed_differences(
      @TempDir Path directory) throws Exception {
    List<Row> rows = rows();
    Map<String, String> inConsul = new TreeMap<>();
    rows.forEach(row -> inConsul.put(row.name(), row.status()));
    Map<String, String> inPaceline = new TreeMap<>(inConsul);
    for (CheckDifference difference : CheckDifference.ALL) {
      assertThat(inPaceline.put(difference.check(), difference.outcome()))
          .as("Consul's status for %s", difference)
          .isNotIn(null, difference.outcome());
    }

    TestCa ca = new TestCa(directory, "ca");
    ChildProcess servers = startServers(ca, directory);
    SSLContext before = SSLContext.getDefault();
    SSLContext.setDefault(PemTls.client(ca.file()).context());
    try (ConsulProcess consul = ConsulProcess.startDevTrusting(ca.file());
        Agent agent = Agents.start("a", "")) {
      JsonObject ports = parse(servers.awaitOutput("}").output());
      ports.addProperty("closed", Ports.free());
      Side theirs = new Side("consul", consul.http(), ports, rows);
      Side ours = new Side("paceline", Agents.http(agent), ports, rows);
      theirs.register();
      ours.register();

      theirs.awaitStatuses(inConsul);
      ours.awaitStatuses(inPaceline);

      JsonObject checks = ours.checks();
      OUTPUTS.forEach((name, text) -> assertThat(field(checks, name, "Output")).contains(text));
    } finally {
      SSLContext.setDefault(before);
      servers.kill();
    }
  }

  /** One of the two agents. */
  private record Side(String name, String http, JsonObject ports, List<Row> rows) {
    /** Registers every check. One that the agent refuses is missing from its list of checks. */
    void register() throws IOException {
      for (Row row : rows) {
        String definition =
            SERVER
                .matcher(row.definition().replace("<side>", tag(row)))
                .replaceAll(
                    server ->
                        (server.group(2) == null ? "127.0.0.1:" : "")
                            + ports.get(server.group(1)).getAsInt());
        // Gson keeps the last of two equal keys, so a row can override these.
        JsonObject check = parse("{Interval: '1s', Timeout: '5m', " + definition + "}");
        check.addProperty("Name", row.name());
        JsonObject service = new JsonObject();
        service.addProperty("Name", id(row.name()));
        service.add("Check", check);
        assertThat(Http.send("PUT", url("service/register"), service.toString()).statusCode())
            .as("%s in %s", row.name(), name)
            .isIn(200, 400);
      }
    }

    void awaitStatuses(Map<String, String> expected) {
      String finished = "http://127.0.0.1:" + ports.get("http").getAsInt() + "/finished";
      List<String> sequences =
          rows.stream()
              .filter(row -> row.definition().contains("<side>"))
              .map(row -> "?" + tag(row) + "\n")
              .toList();
      await().untilAsserted(() -> assertThat(Http.get(finished)).contains(sequences));
      await()
          .untilAsserted(
              () -> {
                JsonObject checks = checks();
                Map<String, String> wrong =
                    rows.stream()
                        .map(Row::name)
                        .filter(check -> !status(checks, check).equals(expected.get(check)))
                        .collect(toMap(check -> check, check -> describe(checks, check)));
                assertThat(wrong).as("unexpected results in %s", name).isEmpty();
              });
    }

    JsonObject checks() throws IOException {
      return parse(Http.get(url("checks")));
    }

    private String tag(Row row) {
      return name + "-" + id(row.name());
    }

    private String url(String path) {
      return "http://" + http + "/v1/agent/" + path;
    }
  }

  private static String status(JsonObject checks, String name) {
    if (!checks.has("service:" + id(name))) {
      return REFUSED;
    }
    return field(checks, name, "Output").isEmpty() ? "no result" : field(checks, name, "Status");
  }

  private static String describe(JsonObject checks, String name) {
    String status = status(checks, name);
    return status.equals(REFUSED) ? status : status + ": " + field(checks, name, "Output");
  }

  private static String field(JsonObject checks, String name, String field) {
    return checks.getAsJsonObject("service:" + id(name)).get(field).getAsString();
  }

  private static String id(String name) {
    return name.replaceAll("\\W+", "-");
  }

  private static JsonObject parse(String json) {
    return JsonParser.parseString(json).getAsJsonObject();
  }

  private static ChildProcess startServers(TestCa ca, Path directory) throws Exception {
    TestCa.Issued issued = ca.issueForNames("server", "localhost", "shop_api", "*.shop.test");
    return ChildProcess.start(
        new ProcessBuilder(
            "node",
            resource("check-servers.mjs").toString(),
            issued.certificate().toString(),
            issued.key().toString()),
        directory.resolve("servers.log"));
  }

  private static List<Row> rows() throws IOException, URISyntaxException {
    return Files.readAllLines(resource("check-definitions.txt")).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .map(line -> line.split(" *\\| ", 3))
        .map(cells -> new Row(cells[0], cells[1], cells[2]))
        .toList();
  }

  private static Path resource(String name) throws URISyntaxException {
    return Path.of(Objects.requireNonNull(CheckParityTest.class.getResource("/" + name)).toURI());
  }
}
