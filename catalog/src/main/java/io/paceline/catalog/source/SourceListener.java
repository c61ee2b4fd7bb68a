package io.paceline.catalog.source;

import io.paceline.common.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A subscriber of a {@link CatalogSource}. The source calls both functions on its own threads, so
 * they must not block.
 *
 * @param onChange runs after a change
 * @param delivered completes when the application's listeners behind this subscriber have received
 *     the changes so far. A member acknowledges a peer's drain only then (rule S3)
 */
public record SourceListener(Runnable onChange, Supplier<CompletableFuture<Void>> delivered) {
  /** Returns a listener that does not delay drain acknowledgements. */
  public static SourceListener of(Runnable onChange) {
    return new SourceListener(onChange, () -> Futures.DONE);
  }
}
