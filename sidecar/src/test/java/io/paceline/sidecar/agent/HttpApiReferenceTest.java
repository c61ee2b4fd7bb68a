package io.paceline.sidecar.agent;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialects;
import io.paceline.http.internal.access.Permission;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Http;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.ParseOptions;
import io.swagger.v3.parser.core.models.SwaggerParseResult;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Compares openapi.yaml and http-api.md with the router and the responses of a running agent. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpApiReferenceTest {
  private static final Path OPENAPI = Path.of("../docs/reference/openapi.yaml");
  private static final Path PAGE = Path.of("../docs/guide/http-api.md");
  private static final String OWN = "/v1/paceline";
  private static final String DOCUMENT_ID = "https://paceline.invalid/openapi.json";

  /** Matches a table row with endpoints and their required permission. */
  private static final Pattern ROW =
      Pattern.compile(
          "(?m)^\\| (`.*?`) \\| (none|read|register|operate|operate, with a token) \\|");

  private static final Pattern REQUEST = Pattern.compile("`(?:([A-Z]+) )?(/[^`]*)`");

  private final JsonNode document = new YAMLMapper().readTree(OPENAPI.toFile());
  private final SchemaRegistry schemas = strictSchemas(document);
  private final Agent agent = Agents.start("a", "--diagnostics");
  private final Set<String> succeeded = new HashSet<>();

  HttpApiReferenceTest() throws IOException {}

  @AfterAll
  void stop() {
    agent.close();
  }

  @Test
  void the_description_is_valid_openapi() throws IOException {
    SwaggerParseResult parsed =
        new OpenAPIV3Parser().readContents(Files.readString(OPENAPI), null, new ParseOptions());
    assertThat(parsed.getMessages()).isEmpty();
    assertThat(parsed.isOpenapi31()).isTrue();
    assertThat(document.findValuesAsText("$ref"))
        .allMatch(reference -> document.at(reference.substring(1)).isObject());
  }

  @Test
  void the_description_has_exactly_the_routers_own_routes_with_their_permissions() {
    Map<String, Permission> routed = new TreeMap<>(agent.routePermissions());
    // The keyring takes any method, which OpenAPI cannot describe, so the page lists it instead.
    routed.keySet().removeIf(route -> !route.contains(OWN) || route.endsWith("/keyring"));
    assertThat(describedRoutes()).containsExactlyInAnyOrderEntriesOf(routed);
  }

  @Test
  void the_page_has_every_other_route_with_its_permission() throws Exception {
    String page = Files.readString(PAGE);
    Map<String, Permission> listed = new TreeMap<>();
    for (Matcher row = ROW.matcher(page); row.find(); ) {
      Permission permission =
          row.group(2).endsWith("token") ? Permission.KEYS : permission(row.group(2));
      for (Matcher request = REQUEST.matcher(row.group(1)); request.find(); ) {
        String method = request.group(1) == null ? "*" : request.group(1);
        listed.put(route(method, request.group(2)), permission);
      }
    }
    assertThat(agent.routePermissions()).containsAllEntriesOf(listed);

    String unimplemented = page.split("### Endpoints that Paceline does not implement")[1];
    for (String route : agent.routePermissions().keySet()) {
      if (!listed.containsKey(route) && !route.contains(OWN)) {
        String path = route.split(" ")[1];
        assertThat(send("GET", path, "").statusCode()).as("unlisted %s", route).isEqualTo(501);
        assertThat(unimplemented).contains("`" + path.replaceFirst("/$", ""));
      }
    }
  }

  @Test
  void real_responses_match_the_description() throws Exception {
    Agents.put(
        agent,
        "service/register",
        "{'Name':'web','Port':80,'Tags':['v1'],'Meta':{'a':'b'},'Zone':'z1','WarmUp':'1m'}");
    assertThat(call(200, "GET /choose/{service}", "web?max=1", "")).contains("WarmUp");
    call(200, "PUT /drain/{id}", "web", "");
    call(200, "PUT /drain", "", "");
    assertThat(call(200, "GET /services", "", "")).contains("DrainingUntil");
    call(200, "PUT /lease", "", "{\"Service\": {\"Service\": \"cart\", \"ID\": \"cart\"}}");
    call(200, "PUT /lease/{id}", "cart?wait=1ms", "");
    call(200, "PUT /acknowledged", "", "");
    assertThat(call(200, "GET /health", "", "")).contains("_lease:cart");
    assertThat(call(200, "GET /health/{service}", "cart", "")).contains("_lease:cart");
    call(200, "PUT /event/{name}", "deploy", "payload");
    call(200, "GET /coordinates", "", "");
    call(200, "PUT /tags", "", "{\"Set\": {\"role\": \"db\"}, \"Delete\": [\"old\"]}");
    call(200, "GET /rtt/{member}", "a", "");
    call(200, "GET /owner-token", "", "");
    try (Agent peer = Agents.start("b", "--join 127.0.0.1:" + agent.gossipAddress().getPort())) {
      Agents.put(peer, "service/register", "{'Name':'db','Port':5432}");
      awaitResponse("GET /services", "", "\"db\"");
    } // the peer stops without leaving, so it is declared dead
    awaitResponse("GET /why/{member}", "b", "declared_dead");
    awaitResponse("GET /overview", "", "Since");
    call(200, "GET /members", "", "");
    Agents.put(agent, "check/register", "{'Name':'disk','TTL':'1h'}");
    assertThat(call(200, "GET /diagnosis", "", "")).contains("Since", "registered");
    assertThat(call(200, "GET /diagnosis/{service}", "db", "")).contains("lost", "LastMember");
    assertThat(call(200, "GET /instances", "?search=z1", "")).contains("\"Total\":1", "disk");
    assertThat(call(200, "GET /hosts", "", "")).contains("disk");
    checkChanges();
    assertThat(succeeded).containsExactlyInAnyOrderElementsOf(describedRoutes().keySet());

    call(400, "GET /choose/{service}", "web?max=0", "");
    call(400, "GET /instances", "?max=0", "");
    call(400, "GET /changes", "?topic=weather", "");
    call(400, "PUT /tags", "", "{\"Delete\": [\"dc\"]}");
    call(404, "PUT /drain/{id}", "unknown", "");
    call(404, "PUT /lease/{id}", "web", "");
    call(404, "GET /why/{member}", "unknown", "");
    call(500, "GET /services", "?dc=unknown", "");
  }

  /** Validates the change stream's initial events, up to the {@code ready} event. */
  private void checkChanges() throws Exception {
    Map<String, String> schemaOfEvent =
        Map.of(
            "member", "Member",
            "service", "Instance",
            "freshness", "Freshness",
            "history", "HistoryEntry");
    Set<String> seen = new HashSet<>();
    HttpRequest request = request("GET", OWN + "/changes", "");
    try (Stream<String> lines =
        Http.CLIENT.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
      Iterator<String> events = lines.filter(line -> line.matches("(event|data): .*")).iterator();
      for (String line = events.next(); !line.equals("event: ready"); line = events.next()) {
        String event = line.substring("event: ".length());
        String schema = requireNonNull(schemaOfEvent.get(event), event);
        assertValid("/components/schemas/" + schema, events.next().substring("data: ".length()));
        seen.add(event);
      }
    }
    assertThat(seen).contains("member", "service", "history");
    succeeded.add("GET " + OWN + "/changes");
  }

  private void awaitResponse(String operation, String rest, String text) {
    await()
        .pollInSameThread()
        .untilAsserted(() -> assertThat(call(200, operation, rest, "")).contains(text));
  }

  /**
   * Sends a request, validates the response against the OpenAPI spec, and returns the body.
   *
   * @param operation the HTTP method and the path template, relative to {@code /v1/paceline}
   * @param rest the path parameter value, followed by the query string
   */
  private String call(int status, String operation, String rest, String body) throws Exception {
    String method = operation.split(" ")[0];
    String path = OWN + operation.split(" ")[1];
    HttpResponse<String> response = send(method, withoutParameter(path) + rest, body);
    assertThat(response.statusCode()).as("%s: %s", operation, response.body()).isEqualTo(status);

    String described =
        "/paths/%s/%s/responses/%s"
            .formatted(escape(path), method.toLowerCase(Locale.ROOT), status);
    assertThat(document.at(described).isObject()).as("%s is described", described).isTrue();
    described = document.at(described).path("$ref").asText("#" + described).substring(1);
    if (response.body().isEmpty()) {
      assertThat(document.at(described).has("content")).as("content of %s", described).isFalse();
    } else {
      String type = response.headers().firstValue("Content-Type").orElseThrow().split(";")[0];
      String schema = described + "/content/" + escape(type) + "/schema";
      assertThat(document.at(schema).isObject()).as("%s is described", schema).isTrue();
      if (type.equals("application/json")) {
        assertValid(schema, response.body());
      }
    }
    if (status == 200) {
      succeeded.add(route(method, path));
    }
    return response.body();
  }

  private void assertValid(String pointer, String json) {
    SchemaLocation location = SchemaLocation.of(DOCUMENT_ID + "#" + pointer);
    assertThat(schemas.getSchema(location).validate(json, InputFormat.JSON))
        .as("%s against %s", json, pointer)
        .isEmpty();
  }

  /**
   * Returns schemas that reject undocumented fields. Clients must tolerate such fields, but the
   * agent must not send any.
   */
  private static SchemaRegistry strictSchemas(JsonNode document) {
    JsonNode strict = document.deepCopy();
    closeObjects(strict);
    return SchemaRegistry.withDialect(
        Dialects.getOpenApi31(),
        builder -> builder.schemas(Map.of(DOCUMENT_ID, strict.toString())));
  }

  private static void closeObjects(JsonNode node) {
    node.forEach(HttpApiReferenceTest::closeObjects);
    if (node instanceof ObjectNode schema && schema.has("properties")) {
      schema.put("additionalProperties", false);
    }
  }

  private Map<String, Permission> describedRoutes() {
    Map<String, Permission> routes = new TreeMap<>();
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
        Set<String> scopes = new HashSet<>();
        for (JsonNode alternative : operation.getValue().required("security")) {
          alternative.forEach(scheme -> scheme.forEach(scope -> scopes.add(scope.asText())));
        }
        assertThat(scopes).as("permissions of %s", path.getKey()).hasSizeLessThan(2);
        routes.put(
            route(operation.getKey(), path.getKey()),
            permission(scopes.stream().findAny().orElse("none")));
      }
    }
    return routes;
  }

  /** Returns the router's name for a route. A path with a parameter ends in a slash. */
  private static String route(String method, String path) {
    return method.toUpperCase(Locale.ROOT) + " " + withoutParameter(path);
  }

  private static String withoutParameter(String path) {
    return path.replaceFirst("\\{\\w+}$", "");
  }

  private static Permission permission(String name) {
    return Permission.valueOf(name.toUpperCase(Locale.ROOT));
  }

  /** Escapes a key for use in a JSON pointer (RFC 6901). */
  private static String escape(String key) {
    return key.replace("/", "~1");
  }

  private HttpResponse<String> send(String method, String target, String body) throws Exception {
    return Http.CLIENT.send(request(method, target, body), HttpResponse.BodyHandlers.ofString());
  }

  private HttpRequest request(String method, String target, String body) {
    URI uri = URI.create("http://127.0.0.1:" + agent.httpAddress().getPort() + target);
    return HttpRequest.newBuilder(uri)
        .method(method, HttpRequest.BodyPublishers.ofString(body))
        .build();
  }
}
