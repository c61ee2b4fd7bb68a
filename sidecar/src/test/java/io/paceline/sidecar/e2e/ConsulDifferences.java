package io.paceline.sidecar.e2e;

import java.util.List;
import java.util.regex.Pattern;

/** The intended differences from Consul's HTTP API, including unsupported endpoints. */
final class ConsulDifferences {
  private ConsulDifferences() {}

  /**
   * An intended difference.
   *
   * @param request a regular expression that matches the whole method and path
   * @param field the response field: {@code status}, a header, or a JSON path, in which {@code
   *     [srv1]} is the agent's own node, {@code []} is any element, and {@code $} is the whole body
   * @param reason why the responses differ
   * @param always whether the difference occurs in every matching response
   */
  record Difference(Pattern request, String field, String reason, boolean always) {
    boolean covers(String asked, String differing) {
      boolean same = field.equals(differing) || field.equals(differing.replace("[srv1]", "[]"));
      return same && request.matcher(asked).matches();
    }
  }

  private static final String NO_RAFT = "there is no raft log, so no entry has an index";
  private static final String NO_ID = "a member has a name, and no other identity";
  private static final String OWN = "what it is";
  private static final String TAGS = "a member's tags";

  private static final String WORDS = "the words of who runs the check, once it has run";

  static final List<Difference> ALL =
      List.of(
          difference(".*", "header Vary", "nothing is compressed"),
          difference(".*", "$[].CreateIndex", NO_RAFT),
          difference(".*", "$[].ModifyIndex", NO_RAFT),
          difference(".*", "$[].Node.CreateIndex", NO_RAFT),
          difference(".*", "$[].Node.ModifyIndex", NO_RAFT),
          difference(".*", "$[].Service.CreateIndex", NO_RAFT),
          difference(".*", "$[].Service.ModifyIndex", NO_RAFT),
          difference(".*", "$[].Checks[].CreateIndex", NO_RAFT),
          difference(".*", "$[].Checks[].ModifyIndex", NO_RAFT),
          difference(".*", "$.Node.CreateIndex", NO_RAFT),
          difference(".*", "$.Node.ModifyIndex", NO_RAFT),
          difference(".*", "$.Services.webA.CreateIndex", NO_RAFT),
          difference(".*", "$.Services.webA.ModifyIndex", NO_RAFT),
          difference(".*", "$.Services.webB.CreateIndex", NO_RAFT),
          difference(".*", "$.Services.webB.ModifyIndex", NO_RAFT),
          difference(".*", "$[].ID", NO_ID),
          difference(".*", "$[].Node.ID", NO_ID),
          difference(".*/agent/self", "$.Config.NodeID", NO_ID),
          difference(".*/agent/self", "$.Config.PacelineVersion", OWN),
          difference(".*/agent/version", "$.PacelineVersion", OWN),
          difference(".*/agent/self", "$.Member.Port", OWN),
          difference(".*/agent/members", "$[].Port", OWN),
          difference(".*/agent/self", "$.Member.Tags.pl", "it has a catalog"),
          difference(".*/agent/members", "$[].Tags.pl", "it has a catalog"),
          difference(".*/agent/self", "$.Member.Tags.pl_agent", "its services outlive it"),
          difference(".*/agent/members", "$[].Tags.pl_agent", "its services outlive it"),
          difference(".*/agent/self", "$.Member.Tags.pl_v", "its Paceline release"),
          difference(".*/agent/members", "$[].Tags.pl_v", "its Paceline release"),
          difference(".*/agent/self", "$.Meta", TAGS),
          difference(".*/catalog/nodes.*", "$[srv1].Meta", TAGS),
          difference(".*/health/service/api", "$[].Node.Meta", TAGS),
          sometimes(".*/agent/checks", "$.hc.Output", WORDS),
          sometimes(".*/agent/checks", "$.service:api-2:2.Output", WORDS),
          sometimes(".*/health/state/.*", "$[srv1].Output", WORDS),
          sometimes(".*/health/service/.*", "$[].Checks[srv1].Output", WORDS),
          difference(".*/event/fire/deploy", "$.LTime", "as in the list; Consul responds with 0"),
          difference(".*/event/fire/deploy", "$.ID", "Consul's is random"),
          difference(
              ".*/coordinate/nodes", "header X-Consul-Effective-Consistency", "as for all reads"),
          difference(".*/event/list.*", "$[].LTime", "Consul's own events count too"),
          difference(".*/agent/self", "$.DebugConfig", "Consul's own settings"),
          difference(".*/agent/self", "$.Stats", "Consul's own metrics"),
          difference(".*/agent/self", "$.xDS", "there is no service mesh"),
          difference(".*/agent/self", "$.Coord", "see /v1/coordinate/nodes"),
          difference(".*/agent/self", "$.Member.DelegateCur", "Serf's protocol 5, Consul pins 4"),
          difference(".*/agent/members", "$[].DelegateCur", "Serf's protocol 5, Consul pins 4"),
          difference(
              ".*/agent/members\\?wan=1", "$ size", "like a client agent, it is in no WAN pool"),
          difference(".*/status/leader", "$", "the gossip address: there is no RPC port"),
          difference(".*/status/peers", "$[]", "the gossip address: there is no RPC port"),
          difference(
              "GET /v1/(nope)?", "header X-Consul-Default-Acl-Policy", "every answer carries it"),
          difference(".*/agent/service/api-1", "$.ContentHash", "another hash function"),
          difference(
              "GET /v1/agent/health/service/name/api",
              "$[].Checks[].CheckID",
              "by id; Consul's order is that of a Go map"),
          difference(
              "GET /v1/agent/health/service/name/api",
              "$[].Checks[].Name",
              "by id; Consul's order is that of a Go map"),
          difference("GET /v1/catalog/node-services/n1", "$.Services[].CreateIndex", NO_RAFT),
          difference("GET /v1/catalog/node-services/n1", "$.Services[].ModifyIndex", NO_RAFT),
          difference(
              "GET /v1/agent/services[?]filter=Port.*",
              "$",
              "a mistake in a filter has the words of our parser"),
          difference(
              "GET /v1/health/service/web[?]filter=(any|Service.Port%20).*",
              "$", "a mistake in a filter has the words of our parser"),
          difference("PUT /v1/agent/join/.*", "$", "the same cause, in other words"),
          difference("GET /v1/agent/service/register", "header Allow", "POST works too"),
          difference(
              "PUT /v1/agent/service/register",
              "status",
              "a port, a name that no record can carry are refused"),
          difference(".*/agent/services", "$." + "x".repeat(600), "longer than 255 bytes: refused"),
          difference(".*/catalog/services", "$." + "x".repeat(600), "longer than 255 bytes"),
          difference(
              "GET /v1/coordinate/datacenters", "status", "501: there are no WAN coordinates"),
          difference("GET /v1/(session|operator)/.*", "status", "501: there is no raft here"),
          difference("GET /v1/kv/nope", "status", "501: key/value needs --consul"));

  private static final String NO_COORDINATE = "Consul stores its own coordinate only after 15 s";

  /** Differences that arise because the recording was made just after Consul started. */
  static final List<Difference> OF_RECORDING =
      List.of(
          difference(".*/coordinate/nodes", "$ size", NO_COORDINATE),
          difference(".*/catalog/nodes[?]near=_agent", "$", NO_COORDINATE));

  private static final String NEWER = "a field of newer versions";

  /**
   * Differences between the live Consul 1.14.11 and the recorded 1.22.7. The agent emulates the
   * latter.
   */
  static final List<Difference> OF_1_14 =
      List.of(
          difference("PUT /v1/agent/.*", "header Content-Type", "none without a body"),
          difference("OPTIONS .*", "header Content-Type", "none without a body"),
          difference("GET /v1/agent/version", "status", "404: newer versions have it"),
          difference(".*/agent/self", "$.Config.Version", "that of the recording"),
          difference(".*/agent/self", "$.Config.BindAddr", NEWER),
          difference(".*/agent/health/service/.*", "$[].Checks[].Definition.TCPUseTLS", NEWER),
          difference(".*/agent/health/service/.*", "$.Checks[].Definition.TCPUseTLS", NEWER),
          difference(".*/catalog/service/.*", "$[].ServicePorts", NEWER),
          difference(".*/catalog/service/.*", "$[].ServiceLocality", NEWER),
          difference(".*passing=zork", "header X-Consul-Index", "of an error, too"),
          difference(".*passing=zork", "header X-Consul-Knownleader", "of an error, too"),
          difference(".*passing=zork", "header X-Consul-Lastcontact", "of an error, too"),
          difference(".*passing=zork", "header X-Consul-Effective-Consistency", "of an error, too"),
          difference(".*passing=zork", "header X-Consul-Query-Backend", "of an error, too"));

  private static Difference difference(String request, String field, String reason) {
    return new Difference(Pattern.compile(request), field, reason, true);
  }

  private static Difference sometimes(String request, String field, String reason) {
    return new Difference(Pattern.compile(request), field, reason, false);
  }
}
