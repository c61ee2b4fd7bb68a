package io.paceline.sidecar.http;

import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.transport.Faults;
import io.paceline.http.internal.access.AuditLog;
import io.paceline.http.internal.access.Identity;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log for one connection, which adds the client's address to each entry. Denied requests
 * go to the rate-limited fault log, because any client could otherwise use them to flood the log.
 * Thread-safe.
 */
final class ClientAuditLog implements AuditLog {
  private static final Logger log = LoggerFactory.getLogger(AuditLog.class);

  private static final String ENTRY = "{} at {}: {}";

  /**
   * The fault kind for denied anonymous requests. They are counted separately, so that a flood of
   * them cannot hide denied requests that carry a token.
   */
  private static final String ANONYMOUS = "request refused: no known token";

  private static final String TOKEN = "request refused: the token lacks a permission";

  private final InetSocketAddress address;
  private final Faults faults;

  ClientAuditLog(InetSocketAddress address, Faults faults) {
    this.address = address;
    this.faults = faults;
  }

  @Override
  public void allowed(Identity client, String request) {
    log.info(ENTRY, client.name(), PeerAddress.of(address), DisplayText.excerpt(request));
  }

  @Override
  public void forwarded(Identity client, String request) {
    log.debug(ENTRY, client.name(), PeerAddress.of(address), DisplayText.excerpt(request));
  }

  @Override
  public void refused(Identity client, String request, String reason) {
    faults.count(
        client.tokenName().isPresent() ? TOKEN : ANONYMOUS,
        PeerAddress.of(address),
        client + " " + reason + ": " + request);
  }
}
