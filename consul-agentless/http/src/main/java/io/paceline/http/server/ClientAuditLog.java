package io.paceline.http.server;

import io.paceline.common.validation.DisplayText;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.transport.Faults;
import io.paceline.http.access.AuditLog;
import io.paceline.http.access.Identity;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the requests of one connection with the client's address. Any client can cause a refusal, so
 * those are counted as faults, which limits their rate in the log. Thread-safe.
 */
final class ClientAuditLog implements AuditLog {
  private static final Logger log = LoggerFactory.getLogger(AuditLog.class);

  /** Anonymous refusals are counted apart, so that a flood of them hides no refusal of a token. */
  private static final String ANONYMOUS = "request refused: no known token";

  private static final String TOKEN = "request refused: the token lacks a right";

  private final InetSocketAddress address;
  private final Faults faults;

  ClientAuditLog(InetSocketAddress address, Faults faults) {
    this.address = address;
    this.faults = faults;
  }

  @Override
  public void allowed(Identity client, String request) {
    log.info("{} at {}: {}", client, PeerAddress.of(address), DisplayText.excerpt(request));
  }

  @Override
  public void refused(Identity client, String request, String reason) {
    faults.count(
        client.tokenName().isPresent() ? TOKEN : ANONYMOUS,
        PeerAddress.of(address),
        client + " " + reason + ": " + request);
  }
}
