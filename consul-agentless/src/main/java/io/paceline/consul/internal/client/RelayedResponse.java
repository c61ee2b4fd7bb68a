package io.paceline.consul.internal.client;

import io.paceline.catalog.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A server's response to a forwarded request, whatever its status.
 *
 * @param headers the end-to-end headers, keyed by case-insensitive name
 * @param body the body, or empty if the response has a stream instead
 * @param stream the body of a response that is too large to buffer
 */
public record RelayedResponse(
    int status, Map<String, String> headers, Bytes body, Optional<BodyStream> stream) {
  /** The limit on the memory for all the responses that are being received at the same time. */
  public static final long BUFFER_BYTES_MAX =
      Math.min(Runtime.getRuntime().maxMemory() / 16, 64 << 20);

  /** A body that is received only as fast as its single consumer reads it. Thread-safe. */
  public interface BodyStream {
    /**
     * Returns the next part, which is empty at the end of the body. The future fails if the
     * response breaks off, or if the server or the consumer has stalled.
     */
    CompletableFuture<Bytes> next();

    /** Aborts the response. */
    void cancel();
  }
}
