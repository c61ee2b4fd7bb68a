package io.paceline.catalog.internal.source;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A subscriber to a {@link SnapshotSource}. Both callbacks run on the source's threads and must not
 * block.
 *
 * @param onChange called after each change
 * @param delivered returns a future that completes once this subscriber has passed all changes so
 *     far to the application's listeners. A member waits for this before acknowledging a peer's
 *     drain (rule S3)
 */
public record SourceListener(Runnable onChange, Supplier<CompletableFuture<Void>> delivered) {}
