package io.paceline.http.server;

import io.netty.channel.WriteBufferWaterMark;
import io.paceline.common.memory.HeapShare;
import java.time.Duration;

/** The limits on all resources that a client can consume in the HTTP server. */
final class HttpLimits {
  /** A registration is a few KiB; anything near this is a mistake or an attack. */
  static final int BODY_BYTES_MAX = 1 << 20;

  /** The memory of all requests in progress. Half of it holds the largest one. */
  static final long REQUESTS_BYTES_MAX =
      Math.max(5 << 20, HeapShare.HTTP_REQUESTS.bytesUpTo(64 << 20));

  /** A client that has read nothing for this long loses its response if another needs the room. */
  static final Duration STALL = Duration.ofSeconds(2);

  /** A stream is charged only while it has more unsent bytes than this. */
  static final WriteBufferWaterMark STREAM_WATER_MARK = new WriteBufferWaterMark(8 << 10, 16 << 10);

  /** This much of a request's head is not charged, because the connection's charge covers it. */
  static final int HEAD_BYTES_FREE = 1 << 10;

  /**
   * The size of one read from the socket. Netty's codec fails if 128 requests wait for their
   * responses, so the rest of a longer pipeline must stay in the socket.
   */
  static final int READ_BYTES = 2 << 10;

  static final int HEADER_BYTES_MAX = 16 << 10;

  /** A header can be as short as five bytes, but takes far more memory. */
  static final int HEADERS_MAX = 100;

  static final int REQUEST_LINE_BYTES_MAX = 8 << 10;

  static final int QUERY_PARAMETERS_MAX = 64;

  /** The memory that a connection with a small request takes. */
  static final int CONNECTION_BYTES = 5 << 10;

  /**
   * The limit on connections, each of which costs a file descriptor. A small heap allows fewer, and
   * one source address gets half.
   */
  static final int CONNECTIONS_MAX = 10_240;

  /** The connections at the address for metrics and probes. */
  static final int METRICS_CONNECTIONS_MAX = 64;

  /** From the first byte of a request (of a connection, for its first request) to its last. */
  static final Duration READ_DEADLINE = Duration.ofSeconds(10);

  /** How long a connection may be idle between requests. */
  static final Duration IDLE_MAX = Duration.ofSeconds(75);

  /** How long a client that was rejected may go on sending, so that it reads the reply. */
  static final Duration LINGER = Duration.ofMillis(500);

  /** Concurrent streaming responses: log monitors, change feeds and pages. */
  static final int STREAMS_MAX = 256;

  private HttpLimits() {}
}
