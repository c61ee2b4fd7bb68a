package io.paceline.gossip.internal.transport;

import io.paceline.common.internal.validation.DisplayText;

/** Makes a throwable safe to log. */
final class EscapedThrowable {
  private static final int MAX_CAUSES = 8;

  private EscapedThrowable() {}

  /** Returns a copy with the same stack trace, in which any text from a peer is escaped. */
  static Throwable of(Throwable thrown) {
    return copy(thrown, MAX_CAUSES);
  }

  private static Throwable copy(Throwable thrown, int causesLeft) {
    Throwable cause = thrown.getCause();
    Throwable copy =
        new Throwable(
            DisplayText.excerpt(thrown.toString()),
            cause == null || causesLeft == 0 ? null : copy(cause, causesLeft - 1));
    copy.setStackTrace(thrown.getStackTrace());
    return copy;
  }
}
