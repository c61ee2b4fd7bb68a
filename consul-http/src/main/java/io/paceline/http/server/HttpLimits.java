package io.paceline.http.server;

import java.time.Duration;

/** The limits on all resources that a client can consume in the HTTP server. */
final class HttpLimits {
  /** A registration is a few KiB; anything near this is a mistake or an attack. */
  static final int BODY_BYTES_MAX = 1 << 20;

  /** The total for the bodies of all requests in progress. One body takes at most a quarter. */
  static final long BODIES_BYTES_MAX = share(32 << 20, 16, 4 * BODY_BYTES_MAX);

  static final int HEADER_BYTES_MAX = 16 << 10;

  /** A header can be as short as five bytes, but takes far more memory. */
  static final int HEADERS_MAX = 100;

  static final int REQUEST_LINE_BYTES_MAX = 8 << 10;

  static final int QUERY_PARAMETERS_MAX = 64;

  /**
   * Each costs a file descriptor and a few KiB, but may hold 64 KiB while it sends the head of a
   * request, for which it needs no credentials. One source address gets half of them.
   */
  static final int CONNECTIONS_MAX = (int) share(10_240, 64 << 10, 256);

  /** From the first byte of a request (of a connection, for its first request) to its last. */
  static final Duration READ_DEADLINE = Duration.ofSeconds(10);

  /** How long a connection may be idle between requests. */
  static final Duration IDLE_MAX = Duration.ofSeconds(75);

  /** How long a client that was rejected may go on sending, so that it reads the reply. */
  static final Duration LINGER = Duration.ofMillis(500);

  /** Concurrent streaming responses: log monitors, change feeds and pages. */
  static final int STREAMS_MAX = 256;

  private HttpLimits() {}

  /** A part of the heap, within bounds. */
  private static long share(long max, int ofHeap, long min) {
    return Math.max(min, Math.min(max, Runtime.getRuntime().maxMemory() / ofHeap));
  }
}
