package io.paceline.simulator.wan;

import io.paceline.catalog.RemoteDatacenter;
import io.paceline.simulator.Checker;
import java.util.List;

/** Checks an invariant across linked datacenters. */
interface WanChecker extends Checker {
  /** Called when a member's view of the other datacenters changes. */
  default void onImportsChanged(WanMember member, List<RemoteDatacenter> before) {}

  /** Called once all faults are repaired and the cluster has had time to converge. */
  default void onHealed() {}
}
