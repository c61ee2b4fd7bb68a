package io.paceline.consul.read;

import java.util.Optional;
import java.util.Set;

/**
 * Persists Consul's service names across restarts, so that a process knows which services belong to
 * Consul even if no server is reachable at startup. Used by one thread at a time.
 */
public interface ServiceNameStore {
  /** A store that keeps nothing. */
  ServiceNameStore NONE =
      new ServiceNameStore() {
        @Override
        public Optional<Set<String>> read() {
          return Optional.empty();
        }

        @Override
        public void write(Set<String> names) {}
      };

  /** Returns the stored names, or empty if none were written or they cannot be read. */
  Optional<Set<String>> read();

  /**
   * Replaces the stored names. This method must not block. If the write fails, the failure is
   * logged, and the names are written again the next time they change.
   */
  void write(Set<String> names);
}
