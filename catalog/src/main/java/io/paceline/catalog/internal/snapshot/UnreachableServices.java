package io.paceline.catalog.internal.snapshot;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceView;
import java.util.stream.Stream;

/**
 * The services whose last instances a member has lost in the past minute, while it seemed isolated
 * (rule F4). They may all be running, so a list without them is incomplete.
 */
public final class UnreachableServices {
  private UnreachableServices() {}

  /** Returns their views, which have no instances. */
  public static Stream<ServiceView> in(CatalogSnapshot catalog) {
    return catalog.unknownServices().stream().filter(view -> isUnreachable(view.freshness()));
  }

  /** Returns the freshness of a list that omits them, which is current if there are none. */
  public static Freshness freshness(CatalogSnapshot catalog) {
    return in(catalog).map(ServiceView::freshness).reduce(Freshness.CURRENT, Freshness::and);
  }

  private static boolean isUnreachable(Freshness freshness) {
    return freshness.isPartial() && FreshnessCause.UNAVAILABLE.explains(freshness);
  }
}
