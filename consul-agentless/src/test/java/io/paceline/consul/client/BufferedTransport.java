package io.paceline.consul.client;

import io.paceline.consul.config.ConsulAddress;

/** A transport for tests of code that streams no response. */
public interface BufferedTransport extends ConsulTransport {
  @Override
  default <T> T stream(
      ConsulAddress server,
      WireRequest request,
      Cancellation cancellation,
      ResponseReader<T> reader) {
    throw new AssertionError("unexpected streamed request: " + request.target());
  }
}
