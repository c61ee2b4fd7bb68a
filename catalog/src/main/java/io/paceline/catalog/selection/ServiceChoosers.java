package io.paceline.catalog.selection;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One {@link ServiceChooser} for each name, for a client that is asked for services by name and
 * should keep their instances while the catalog does not know them. It remembers only names that
 * have instances, and of those the 4,096 that were used last. Safe for use by many threads.
 *
 * @param <K> the name of a service, with whatever else determines its chooser
 */
public final class ServiceChoosers<K> {
  private static final int NAMES_MAX = 4_096;

  private final Function<? super K, ServiceChooser> factory;

  // Guarded by this.
  private final Map<K, ServiceChooser> known =
      new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

  /** The factory builds the chooser of a name that is not remembered. */
  public ServiceChoosers(Function<? super K, ServiceChooser> factory) {
    this.factory = requireNonNull(factory, "factory");
  }

  /** The {@linkplain ServiceChooser#selection selection} of a name's chooser. */
  public Selection selection(K name) {
    ServiceChooser remembered = get(name);
    ServiceChooser chooser = remembered == null ? factory.apply(name) : remembered;
    Selection selection = chooser.selection();
    if (selection.isEmpty()) {
      forget(name);
    } else if (remembered == null) {
      remember(name, chooser);
    }
    return selection;
  }

  private synchronized @Nullable ServiceChooser get(K name) {
    return known.get(name);
  }

  private synchronized void forget(K name) {
    known.remove(name);
  }

  private synchronized void remember(K name, ServiceChooser chooser) {
    known.put(name, chooser);
    if (known.size() > NAMES_MAX) {
      known.remove(known.keySet().iterator().next());
    }
  }
}
