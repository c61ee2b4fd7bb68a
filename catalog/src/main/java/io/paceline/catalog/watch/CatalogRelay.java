package io.paceline.catalog.watch;

import io.paceline.catalog.CatalogSnapshot;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The listener by which a derived catalog follows its source. {@link CatalogWatches#delivered} of
 * the source also waits for the listeners of the derived catalog.
 *
 * @param onChange makes the derived catalog publish, or starts that
 * @param delivered completes when its listeners have the changes that were passed on so far
 */
public record CatalogRelay(Runnable onChange, Supplier<CompletableFuture<Void>> delivered)
    implements Consumer<CatalogSnapshot> {
  @Override
  public void accept(CatalogSnapshot changed) {
    onChange.run();
  }
}
