package io.paceline.simulator.wan;

import io.paceline.catalog.RemoteDatacenter;
import io.paceline.simulator.Checker;
import java.util.List;

/** An invariant of linked datacenters. */
interface WanChecker extends Checker {
  /** What a member shows of other datacenters has changed. */
  default void onImportsChanged(WanMember member, List<RemoteDatacenter> before) {}

  /** All faults have been repaired for long enough. */
  default void onHealed() {}
}
