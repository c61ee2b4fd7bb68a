package io.paceline.wan.engine;

import io.paceline.catalog.HostAndPort;
import java.util.List;

/** The output of a {@link WanEngine}. Calls must never re-enter the engine. */
public interface WanOutbox {
  /**
   * Opens a stream to a WAN port. Failures are reported through {@link WanEngine#onClosed}.
   *
   * @param inPool whether the stream is protected by the pool key instead of TLS
   */
  WanStream connect(HostAndPort address, boolean inPool);

  /**
   * Persists the given lines, replacing any stored earlier. After a restart, they are passed to
   * {@link WanMemory#restore}.
   */
  void store(List<String> lines);

  /** Logs a change of role or reachability. */
  void info(String text);

  /** Logs a problem. The engine rate-limits these calls. */
  void warn(String text);
}
