package io.paceline.consul.internal.read;

import io.paceline.consul.internal.client.FailoverClient;
import io.paceline.consul.internal.message.ConsulResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says once that a lookup may be empty for lack of a token. Since Consul 1.21.5, the anonymous
 * token can't tell a hidden service from an absent one. Failing all such lookups would punish those
 * who let that token read everything. This class is confined to the driver thread.
 */
final class EmptyLookupWarning {
  private static final Logger log = LoggerFactory.getLogger(EmptyLookupWarning.class);

  private final FailoverClient servers;
  private boolean logged;

  EmptyLookupWarning(FailoverClient servers) {
    this.servers = servers;
  }

  void onEmptyResult(ConsulResponse.Headers headers) {
    if (!logged
        && servers.kind().hasAnonymousToken()
        && servers.config().looksUpAnonymously()
        && servers.mayHideFromLookups(headers)) {
      logged = true;
      boolean isAgent = servers.config().lacksDefaultToken();
      log.warn(
          "a lookup in Consul was empty, possibly because its ACLs deny by default and this {}; set"
              + " '{}', or let the anonymous token read the service and its nodes (logged once)",
          isAgent ? "agent has no default token" : "process has no token",
          isAgent ? "consul-default-token-file" : "consul-token-file");
    }
  }
}
