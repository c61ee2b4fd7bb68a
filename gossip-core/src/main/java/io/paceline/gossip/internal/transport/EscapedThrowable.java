package io.paceline.gossip.internal.transport;

import io.paceline.common.internal.validation.DisplayText;
import org.jspecify.annotations.Nullable;

/**
 * A throwable that is safe to log. It has the original's stack trace, but any text that may come
 * from a peer is escaped.
 */
final class EscapedThrowable extends Exception {
  private static final long serialVersionUID = 1;
  private static final int CAUSES_MAX = 8;

  EscapedThrowable(Throwable thrown) {
    this(thrown, CAUSES_MAX);
  }

  private EscapedThrowable(Throwable thrown, int causesLeft) {
    super(DisplayText.excerpt(thrown.toString()), cause(thrown, causesLeft), false, true);
    setStackTrace(thrown.getStackTrace());
  }

  private static @Nullable Throwable cause(Throwable thrown, int causesLeft) {
    Throwable cause = thrown.getCause();
    return cause == null || causesLeft == 0 ? null : new EscapedThrowable(cause, causesLeft - 1);
  }
}
