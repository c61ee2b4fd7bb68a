package io.paceline.consul.client;

import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.status.ConsulException;

/**
 * Sends one request to one server and returns the response. It does not select servers, retry,
 * follow redirects or parse the body. Thread-safe; calls block.
 */
public interface ConsulTransport extends AutoCloseable {
  /**
   * The response, whatever its status.
   *
   * @throws ConsulException {@code UNREACHABLE}, {@code BAD_RESPONSE} or {@code CANCELLED} if there
   *     is no complete response
   */
  ConsulResponse execute(ConsulAddress server, ConsulRequest request, Cancellation cancellation)
      throws ConsulException;

  /** As {@link #execute}, but the reader gets the body while it arrives. */
  <T> T stream(
      ConsulAddress server,
      WireRequest request,
      Cancellation cancellation,
      ResponseReader<T> reader)
      throws ConsulException;

  /** Aborts requests in progress and releases all connections. */
  @Override
  void close();
}
