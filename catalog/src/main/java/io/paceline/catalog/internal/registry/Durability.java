package io.paceline.catalog.internal.registry;

import java.util.Collection;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How a change depends on the disk, from least to most. */
enum Durability {
  /** It is published without a write: it changes nothing, or only a lease, which gets renewed. */
  NONE,

  /**
   * It is written first, but published even if that fails: a deregistration, or the start or end of
   * maintenance mode or of a drain. A full disk must not decide which instances get traffic.
   */
  ATTEMPTED,

  /** It is refused unless it has been written, because a restart would lose a definition. */
  REQUIRED;

  /** Returns what the changes to these services need together. */
  static Durability of(Collection<String> ids, ServiceTable before, ServiceTable after) {
    return strictest(
        ids.stream()
            .filter(id -> after.differs(before, id))
            .map(id -> of(before.get(id), after.get(id))));
  }

  private static Durability of(
      @Nullable DefaultRegisteredService before, @Nullable DefaultRegisteredService after) {
    if (after == null) {
      return before == null || before.isLease() ? NONE : ATTEMPTED;
    }
    if (after.isLease()) {
      return NONE;
    }
    // The node has no record until its first check, which may be that of maintenance mode.
    DefaultRegisteredService old =
        before == null && after.isNode() ? DefaultRegisteredService.node() : before;
    return old != null
            && !old.isLease()
            && after.addsNothingTo(old)
            && after.token().equals(old.token())
        ? ATTEMPTED
        : REQUIRED;
  }

  static Durability strictest(Stream<Durability> all) {
    return all.max(Comparator.naturalOrder()).orElse(NONE);
  }
}
