package io.paceline.catalog.selection;

/** The load of the instances of a {@link Selection}, as observed by one caller. */
@FunctionalInterface
public interface Loads {
  /** The relative cost of one more call to the instance at this index; 0 if it is idle. */
  double cost(int index);
}
