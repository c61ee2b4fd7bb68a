package io.paceline.catalog.selection;

/** The load of the instances among which a strategy chooses, as observed by one caller. */
@FunctionalInterface
interface Loads {
  /** The relative cost of one more call to the instance at this index; 0 if it is idle. */
  double cost(int index);
}
