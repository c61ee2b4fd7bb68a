package io.paceline.gossip.internal.transport;

import io.paceline.gossip.internal.engine.EngineEvent;

/**
 * Receives state updates and events from a driver. Methods are called on the engine thread after an
 * input has been handled. They must not throw, and must offload any slow work.
 */
public interface EngineListener {
  /** Called when the state changes, always before the corresponding events are delivered. */
  void onState(EngineSnapshot state);

  /** Receives the engine's events, in order. */
  void onEvent(EngineEvent event);
}
