package io.paceline.gossip.cluster;

/**
 * Handles the queries with one name. It never runs on the event loop. Calls are in order, one at a
 * time, unless it has an executor with several threads. Exceptions are logged; the handler keeps
 * receiving queries.
 */
@FunctionalInterface
public interface QueryHandler {
  /** Called for each query. Responding is optional, and may happen later on another thread. */
  void onQuery(Query query);
}
