package io.paceline.simulator;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import java.util.ArrayList;
import java.util.List;

/** The trace text of a catalog change, computed lazily. */
record CatalogDifference(CatalogSnapshot before, CatalogSnapshot after) {
  @Override
  public String toString() {
    List<String> removed = entries(before);
    removed.removeAll(entries(after));
    List<String> come = entries(after);
    come.removeAll(entries(before));
    return "Catalog[version=" + after.version() + ", gone=" + removed + ", come=" + come + "]";
  }

  private static List<String> entries(CatalogSnapshot snapshot) {
    List<String> entries = new ArrayList<>();
    for (ServiceView view : snapshot.services()) {
      for (ServiceEntry entry : view.entries()) {
        entries.add(
            entry.node().name()
                + "/"
                + entry.instance().id()
                + ":"
                + entry.instance().port()
                + (entry.suspect() ? " suspect" : ""));
      }
    }
    return entries;
  }
}
