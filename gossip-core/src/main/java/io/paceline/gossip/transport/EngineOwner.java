package io.paceline.gossip.transport;

import io.paceline.gossip.engine.EngineEvent;

/**
 * Receives a driver's state and events. The owner is called on the engine's thread after an input
 * has been handled. It must hand off slow work, and must not throw.
 */
public interface EngineOwner {
  /** Receives a new state, always before the events that led to it. */
  void onState(NodeState state);

  /** Receives the engine's events, in order. */
  void onEvent(EngineEvent event);
}
