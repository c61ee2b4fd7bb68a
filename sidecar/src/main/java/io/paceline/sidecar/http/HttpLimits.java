package io.paceline.sidecar.http;

import io.netty.channel.WriteBufferWaterMark;
import io.paceline.common.internal.memory.HeapShare;
import java.time.Duration;

/** Limits on the resources that clients can consume in the HTTP server. */
final class HttpLimits {
  /**
   * The maximum size of a request body. A registration takes only a few KiB, so a body near this
   * limit is a mistake or an attack.
   */
  static final int MAX_BODY_BYTES = 1 << 20;

  /**
   * The memory budget for in-flight requests, which is at least twice what the largest request
   * needs.
   */
  static final long MAX_TOTAL_REQUEST_BYTES =
      Math.max(5 << 20, HeapShare.HTTP_REQUESTS.bytesUpTo(64 << 20));

  /** A client that reads nothing for this long is disconnected if memory runs short. */
  static final Duration STALL = Duration.ofSeconds(2);

  /** A stream counts against the memory budget only while its unsent bytes exceed this. */
  static final WriteBufferWaterMark STREAM_WATER_MARK = new WriteBufferWaterMark(8 << 10, 16 << 10);

  /** Header bytes up to this size are already covered by the per-connection memory estimate. */
  static final int HEAD_BYTES_FREE = 1 << 10;

  /**
   * The maximum size of a socket read. It is kept small so that excess pipelined requests stay in
   * the socket buffer, because Netty's codec fails once 128 requests are awaiting responses.
   */
  static final int READ_BYTES = 2 << 10;

  static final int MAX_HEADER_BYTES = 16 << 10;

  /**
   * The maximum number of headers. A size limit alone is not enough, because each header has
   * significant heap overhead.
   */
  static final int MAX_HEADERS = 100;

  /** Fits a filter that lists 300 instances by their UUIDs. */
  static final int MAX_REQUEST_LINE_BYTES = 32 << 10;

  static final int MAX_QUERY_PARAMETERS = 64;

  /** The estimated memory usage of a connection, including one small request. */
  static final int CONNECTION_BYTES = 5 << 10;

  /**
   * The maximum number of connections, each of which uses a file descriptor. A small heap lowers
   * the limit, and a single source address may hold at most half of the connections.
   */
  static final int MAX_CONNECTIONS = 10_240;

  /** The connection limit for the metrics and probes listener. */
  static final int MAX_METRICS_CONNECTIONS = 64;

  /** The timeout for reading a request, measured from its first byte or from connection setup. */
  static final Duration READ_DEADLINE = Duration.ofSeconds(10);

  /** How long a connection may be idle between requests. */
  static final Duration IDLE_TIMEOUT = Duration.ofSeconds(75);

  /** How long to keep discarding input after a rejection, so the client can read the response. */
  static final Duration LINGER = Duration.ofMillis(500);

  /** The limit on concurrent streams, such as log monitors, change feeds and status pages. */
  static final int MAX_STREAMS = 256;

  private HttpLimits() {}
}
