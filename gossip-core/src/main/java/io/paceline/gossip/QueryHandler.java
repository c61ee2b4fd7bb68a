package io.paceline.gossip;

/**
 * Handles the queries with one name. It runs on its own executor, concurrently if that has several
 * threads. Exceptions are logged; the handler keeps receiving queries.
 */
@FunctionalInterface
public interface QueryHandler {
  /** Called for each query. Responding is optional, and may happen later on another thread. */
  void onQuery(Query query);
}
