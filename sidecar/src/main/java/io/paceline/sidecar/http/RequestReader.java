package io.paceline.sidecar.http;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.paceline.catalog.Bytes;
import io.paceline.common.internal.memory.FairBudget;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.http.internal.access.AuditLog;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpCaller;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Assembles one connection's requests from the codec's output. A request is admitted or rejected
 * based on its headers, before its body is buffered. Bodies count against a budget shared by all
 * connections until {@link #release} is called. Used on the connection's event loop only.
 */
final class RequestReader {
  /**
   * A request that has been fully read or rejected.
   *
   * @param call the request, which has no body if it was rejected
   * @param rejection the reason for the rejection, or empty if the request was accepted
   * @param keepAlive whether the client may send another request on this connection
   * @param tokenIsCurrent whether the client's token still has the same name and permissions
   */
  record Received(
      HttpCall call,
      Optional<Rejection> rejection,
      boolean keepAlive,
      BooleanSupplier tokenIsCurrent) {}

  /**
   * The estimated heap cost of each parsed value, such as a tag, while the request is in flight.
   */
  private static final int VALUE_HEAP_BYTES = 64;

  private static final Pattern ABSOLUTE = Pattern.compile("(?i)https?://([^/?#]*)");
  private static final HttpCall UNREADABLE = HttpCall.of("", "", "", Map.of(), Bytes.EMPTY);

  private final AccessGuard guard;
  private final AuditLog audit;
  private final FairBudget<InetAddress> memory;
  private final InetAddress client;

  private @Nullable HttpCall call; // the request whose body is being read
  private boolean keepAlive;
  private BooleanSupplier tokenIsCurrent = () -> false;
  private ByteArrayOutputStream body = new ByteArrayOutputStream(0);
  private int taken; // bytes charged for all of this connection's requests

  // headBytes counts the non-body bytes read since the latest request head was decoded, and
  // earlierHeadBytes counts those leading up to it.
  private long headBytes;
  private long earlierHeadBytes;
  private int takenForHeads;

  private boolean rejected;
  private boolean ended = true;

  RequestReader(
      AccessGuard guard, AuditLog audit, FairBudget<InetAddress> memory, InetAddress client) {
    this.guard = guard;
    this.audit = audit;
    this.memory = memory;
    this.client = client;
  }

  /** Consumes one part. Returns the request once it is complete or rejected, otherwise null. */
  @Nullable Received read(HttpObject part) {
    if (part instanceof HttpRequest) {
      earlierHeadBytes = headBytes;
      headBytes = 0;
    }
    if (part instanceof HttpContent content) {
      headBytes -= content.content().readableBytes();
    }
    if (rejected) {
      ended |= part instanceof LastHttpContent;
      // Discard the input, since the connection will be closed after the reply.
      return null;
    }
    ended = part instanceof LastHttpContent;
    if (part.decoderResult().isFailure()) {
      // Treat the request as finished, because the codec cannot find its end after a decoding
      // error.
      ended = true;
      return reject(malformed(part.decoderResult().cause()));
    }
    Optional<Rejection> rejection =
        part instanceof HttpRequest head ? begin(head) : append(((HttpContent) part).content());
    if (rejection.isPresent()) {
      return reject(rejection.get());
    }
    return ended ? whole() : null;
  }

  private Optional<Rejection> begin(HttpRequest head) {
    HttpCaller caller;
    try {
      normalize(head);
      QueryStringDecoder uri =
          new QueryStringDecoder(
              head.uri(), StandardCharsets.UTF_8, true, HttpLimits.MAX_QUERY_PARAMETERS + 1);
      // The decoder silently drops the parameters beyond its limit.
      if (uri.parameters().values().stream().mapToInt(List::size).sum()
          > HttpLimits.MAX_QUERY_PARAMETERS) {
        return Optional.of(Rejection.TOO_MANY_PARAMETERS);
      }
      AccessGuard.Client sender = guard.identify(head, uri.parameters(), audit);
      caller = sender.caller();
      tokenIsCurrent = sender.isCurrent();
      call =
          HttpCall.of(head.method().name(), uri.path(), "", uri.parameters(), Bytes.EMPTY, caller);
    } catch (IllegalArgumentException _) {
      return Optional.of(Rejection.MALFORMED_URL);
    }
    Optional<Rejection> rejection = guard.rejection(head, caller.identity());
    if (rejection.isPresent()) {
      return rejection;
    }
    keepAlive = head.protocolVersion().isKeepAliveDefault() && HttpUtil.isKeepAlive(head);
    return HttpUtil.getContentLength(head, 0L) > HttpLimits.MAX_BODY_BYTES
        ? Optional.of(Rejection.BODY_TOO_LONG)
        : Optional.empty();
  }

  private Optional<Rejection> append(ByteBuf part) {
    int bytes = part.readableBytes();
    if (body.size() + bytes > HttpLimits.MAX_BODY_BYTES) {
      return Optional.of(Rejection.BODY_TOO_LONG);
    }
    if (!take(bytes)) {
      return Optional.of(Rejection.BODIES_TOO_LONG);
    }
    byte[] copy = new byte[bytes];
    part.readBytes(copy);
    body.writeBytes(copy);
    return Optional.empty();
  }

  private @Nullable Received whole() {
    HttpCall begun = call;
    if (begun == null) {
      return null; // no request is in progress
    }
    Bytes whole = Bytes.wrap(body.toByteArray());
    if (!take(heapBytes(whole) - whole.size())) {
      return reject(Rejection.BODIES_TOO_LONG);
    }
    call = null;
    body = new ByteArrayOutputStream(0);
    return new Received(begun.withBody(whole), Optional.empty(), keepAlive, tokenIsCurrent);
  }

  private Received reject(Rejection cause) {
    rejected = true;
    release(body.size());
    body = new ByteArrayOutputStream(0);
    HttpCall seen = call == null ? UNREADABLE : call;
    call = null;
    return new Received(seen, Optional.of(cause), false, tokenIsCurrent);
  }

  private static Rejection malformed(Throwable cause) {
    if (cause instanceof TooLongHttpHeaderException) {
      return Rejection.HEADERS_TOO_LONG;
    }
    return cause instanceof TooLongHttpLineException
        ? Rejection.LINE_TOO_LONG
        : Rejection.MALFORMED;
  }

  private boolean take(int bytes) {
    boolean fits = memory.take(client, bytes);
    taken += fits ? bytes : 0;
    return fits;
  }

  /** Estimates a body's heap usage, including the objects created by parsing it. */
  static int heapBytes(Bytes body) {
    int values = 0;
    for (int i = 0; i < body.size() && values < ConsulJson.MAX_REQUEST_VALUES; i++) {
      values += body.at(i) == ',' ? 1 : 0;
    }
    return body.size() + VALUE_HEAP_BYTES * values;
  }

  /**
   * Charges the budget for headers held by the codec or a pending request. Called after each read.
   *
   * @return false if there is too little memory
   */
  boolean chargeHeads(int bytesRead) {
    headBytes += bytesRead;
    long held =
        Math.min(
            earlierHeadBytes + headBytes,
            HttpLimits.MAX_REQUEST_LINE_BYTES + HttpLimits.MAX_HEADER_BYTES);
    int more = 2 * (int) Math.max(0, held - HttpLimits.HEAD_BYTES_FREE) - takenForHeads;
    boolean fits = more == 0 || take(more);
    takenForHeads += fits ? more : 0;
    return fits;
  }

  /** Returns whether the client is still sending a request, as far as the codec can tell. */
  boolean isInsideRequest() {
    return !ended;
  }

  /** Releases a body's {@link #heapBytes} back to the budget once the body is no longer needed. */
  void release(int bodyBytes) {
    // If the connection is closed, everything has already been released and this is zero.
    int bytes = Math.min(taken, bodyBytes);
    taken -= bytes;
    memory.release(client, bytes);
  }

  /** Releases this connection's share of the memory budget. */
  void close() {
    release(taken);
    takenForHeads = 0;
  }

  /**
   * Converts the request target to origin form (RFC 9112 section 3.2).
   *
   * <p>The authority of an absolute target replaces the {@code Host} header, as section 3.2.2
   * requires. Repeated leading slashes, which occur when a client's base URL ends with a slash, are
   * collapsed into one.
   */
  private static void normalize(HttpRequest request) {
    String target = request.uri();
    Matcher absolute = ABSOLUTE.matcher(target);
    if (absolute.lookingAt()) {
      request.headers().set(HttpHeaderNames.HOST, absolute.group(1));
      target = "/" + target.substring(absolute.end());
    }
    int start = 0;
    while (target.startsWith("//", start)) {
      start++;
    }
    request.setUri(target.substring(start));
  }
}
