package io.paceline.catalog.local;

import io.paceline.catalog.registry.RegistryDraft;
import io.paceline.concurrent.SharedThreads;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A change that a caller waits for. Its future is never completed on the registry's thread. */
final class RegistryChange<T> {
  private final Function<? super RegistryDraft, T> change;
  private final CompletableFuture<T> done = new CompletableFuture<>();
  private @Nullable T result;

  RegistryChange(Function<? super RegistryDraft, T> change) {
    this.change = change;
  }

  CompletableFuture<T> done() {
    return done;
  }

  /** Applies the change. If it throws, fails its future and returns false. */
  boolean applyTo(RegistryDraft draft) {
    try {
      result = change.apply(draft);
      return true;
    } catch (RuntimeException e) {
      fail(e);
      return false;
    }
  }

  void succeed() {
    SharedThreads.complete(done, result);
  }

  void fail(Throwable cause) {
    SharedThreads.fail(done, cause);
  }
}
