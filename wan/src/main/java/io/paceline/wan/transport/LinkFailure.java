package io.paceline.wan.transport;

import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.NotSslRecordException;
import io.paceline.common.validation.DisplayText;
import io.paceline.wan.config.WanConfig;
import java.net.NoRouteToHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLException;

/**
 * Describes connection failures for operators. The same cause always produces the same message, so
 * that duplicates are logged only once.
 */
final class LinkFailure {
  /** The message for a peer that responds in a different protocol. */
  static final String WRONG_PORT =
      "the peer uses a different protocol; a link needs the WAN port (default %s), not the gossip port"
          .formatted(WanConfig.DEFAULT_PORT);

  static final String CLOSED = "closed by the peer; its log may have the reason";

  private LinkFailure() {}

  static String describe(Throwable failure) {
    if (failure instanceof NotSslRecordException) {
      // The exception's own message is just a hex dump.
      return WRONG_PORT;
    } else if (failure instanceof ConnectTimeoutException) {
      return "timed out";
    } else if (failure instanceof NoRouteToHostException) {
      // Avoid Netty's message, which begins with "null".
      return "no route to host";
    } else if (failure instanceof ClosedChannelException) {
      return CLOSED;
    }
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String message =
        root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
    return failure instanceof SSLException ? tls(root, message) : withoutSystemCall(message);
  }

  /**
   * Describes a TLS failure. Alerts are recognized by their message text, because the JDK has no
   * dedicated exception types for them.
   */
  private static String tls(Throwable root, String message) {
    if (root instanceof CertificateExpiredException) {
      return "the peer's certificate has expired; renew it there";
    } else if (root instanceof CertificateNotYetValidException) {
      return "the peer's certificate is not valid yet; check the clocks of both hosts";
    } else if (root instanceof CertPathBuilderException
        || root instanceof CertPathValidatorException
        || message.matches("(?i).*empty client certificate.*")) {
      return "the peer has no valid certificate from a CA in this node's CA file";
    } else if (message.matches(".*Received fatal alert: (.*certificate.*|unknown_ca)")) {
      return "the peer rejected this node's certificate; its log has the reason";
    } else if (message.contains("AEAD cipher fragment (2)")) {
      // The peer aborted the handshake and sent an unencrypted alert.
      return CLOSED;
    }
    return "TLS: " + DisplayText.excerpt(message);
  }

  /** Strips the prefix from Netty's {@code finishConnect(..) failed: Connection refused}. */
  private static String withoutSystemCall(String message) {
    return DisplayText.excerpt(message.replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", ""));
  }
}
