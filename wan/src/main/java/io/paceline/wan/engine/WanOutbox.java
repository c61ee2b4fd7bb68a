package io.paceline.wan.engine;

import io.paceline.catalog.HostAndPort;
import java.util.List;

/** The output of a {@link WanEngine}. Calls must never re-enter the engine. */
public interface WanOutbox {
  /**
   * Opens a stream to a WAN port; a failure arrives as {@link WanEngine#onClosed}.
   *
   * @param inPool whether the stream is protected by the pool's key instead of TLS
   */
  WanStream connect(HostAndPort address, boolean inPool);

  /** Stores these lines for {@link WanMemory#restore} after a restart, replacing earlier ones. */
  void store(List<String> lines);

  /** Logs a change of role or reachability. */
  void info(String text);

  /** Logs a problem; the engine limits the rate. */
  void warn(String text);
}
