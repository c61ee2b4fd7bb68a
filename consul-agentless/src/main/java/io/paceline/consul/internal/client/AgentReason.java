package io.paceline.consul.internal.client;

import io.paceline.common.internal.validation.DisplayText;
import io.paceline.consul.ConsulException;
import java.io.IOException;
import java.util.Optional;

/**
 * An agent's own explanation of why its catalog lacks an answer, as the cause of a failed read. The
 * agent sends it in a header, because a body could also come from a proxy, and an application must
 * not show that to its own DNS and HTTP clients (promise H1).
 */
public final class AgentReason {
  public static final String HEADER = "X-Paceline-Reason";

  private static final String PREFIX = "the agent reports: ";
  private static final int MAX_CHARS = 500;

  private AgentReason() {}

  /** Makes a reason fit into a header, which carries only printable ASCII. */
  public static String headerValue(String reason) {
    return reason.replaceAll("[^ -~]", "?");
  }

  /** Returns the text to show for a received header. */
  static String fromHeader(String value) {
    String text = value.substring(0, Math.min(value.length(), MAX_CHARS));
    return PREFIX + DisplayText.line(text);
  }

  /** Wraps the text of {@link #fromHeader} in a type that an application can catch. */
  static Throwable asCause(String reason) {
    return new IOException(reason);
  }

  /** Returns the reason for a failure, if the servers are agents and the response gave one. */
  public static Optional<String> of(ServerKind kind, ConsulException failure) {
    return kind == ServerKind.AGENT && failure.getCause() instanceof IOException cause
        ? Optional.ofNullable(cause.getMessage()).filter(text -> text.startsWith(PREFIX))
        : Optional.empty();
  }
}
