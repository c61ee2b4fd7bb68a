package io.paceline.concurrent;

import java.util.concurrent.CompletionException;

/** Reads the failures of futures. */
public final class Futures {
  private Futures() {}

  /** The failure without the {@link CompletionException} that a dependent stage wraps it in. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? unwrap(cause) : failure;
  }
}
