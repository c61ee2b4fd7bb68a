package io.paceline.catalog.internal.snapshot;

import io.paceline.catalog.ServiceView;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/**
 * A cache validation token for an immutable object, such as a view, that is replaced on every
 * change. Tokens are equal if they refer to the same object. The reference is weak, so unused cache
 * entries do not pin old catalog data. Thread-safe.
 */
public final class ChangeToken extends WeakReference<Object> {
  private final int hash;

  private ChangeToken(Object value) {
    super(value);
    this.hash = value.getClass().hashCode();
  }

  /** Returns a token for the given object. */
  public static ChangeToken of(Object value) {
    return new ChangeToken(value);
  }

  /**
   * Returns a token for the given view. Empty views use their freshness as the token, because a
   * snapshot creates a new empty view on each lookup.
   */
  public static Object ofView(ServiceView view) {
    return view.isEmpty() ? view.freshness() : of(view);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    Object value = get();
    return this == other
        || (value != null && other instanceof ChangeToken token && token.refersTo(value));
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
