package io.paceline.consul.client;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.paceline.catalog.HostAndPort;
import io.paceline.consul.client.WireRequest.Pool;
import io.paceline.consul.settings.ConsulToken;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 connection to a server, which carries one exchange at a time. */
final class ServerConnection extends SimpleChannelInboundHandler<HttpObject> {
  private static final List<String> WITHOUT_BODY = List.of("GET", "TRACE");

  /** The lifetime of a connection. Reconnecting picks up DNS changes and renewed certificates. */
  private static final long LIFE_NANOS = Duration.ofMinutes(10).toNanos();

  private final Channel channel;
  private final Consumer<ServerConnection> onIdle;
  private final long openedAt = System.nanoTime();
  private boolean closing;
  private @Nullable Exchange exchange;
  private @Nullable HttpResponse head; // of the final response; an interim one (1xx) is skipped

  /**
   * Takes over a connected channel. The listener is called whenever the connection becomes idle.
   */
  ServerConnection(Channel channel, Consumer<ServerConnection> onIdle) {
    this.channel = channel;
    this.onIdle = onIdle;
    channel.pipeline().addLast(new HttpClientCodec(), this);
  }

  void send(Exchange next, ConsulToken ownToken) {
    exchange = next;
    head = null;
    next.attach(this);
    try {
      channel
          .writeAndFlush(message(next, ownToken))
          .addListener(
              write -> {
                if (!write.isSuccess()) {
                  next.failUnreachable(write.cause());
                }
              });
    } catch (IllegalArgumentException e) { // a forwarded request has an invalid method or header
      next.fail(new ConsulException(Kind.REJECTED, "invalid request: " + e.getMessage(), e));
    }
  }

  private static FullHttpRequest message(Exchange exchange, ConsulToken ownToken) {
    WireRequest request = exchange.request;
    boolean hasBody = !WITHOUT_BODY.contains(request.method());
    FullHttpRequest message =
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.valueOf(request.method()),
            request.target(),
            hasBody ? Unpooled.wrappedBuffer(request.body().toByteArray()) : Unpooled.EMPTY_BUFFER);
    HttpHeaders headers = message.headers();
    headers.set("Host", HostAndPort.of(exchange.server.host(), exchange.server.port()).toString());
    headers.set("User-Agent", "paceline");
    if (request.pool() != Pool.FORWARDED) {
      // Consul compresses even the few bytes of a typical forwarded response, which only delays it.
      headers.set("Accept-Encoding", "gzip");
    }
    request.headers().forEach(headers::set);
    String secret = request.token().orElse(ownToken).secret();
    if (!secret.isEmpty()) {
      headers.set("X-Consul-Token", secret);
    }
    if (hasBody) {
      headers.set("Content-Type", "application/json");
      headers.setInt("Content-Length", request.body().size());
    }
    return message;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
    Exchange current = exchange;
    Throwable invalid = message.decoderResult().cause();
    if (current == null || current.hasEnded()) {
      close();
    } else if (invalid instanceof PrematureChannelClosureException) {
      current.failUnreachable(invalid);
    } else if (invalid != null) {
      reject(current, " sent an invalid response: ", invalid);
    } else {
      try {
        deliver(current, message);
      } catch (IOException e) {
        reject(current, ": ", e);
      }
    }
  }

  private void deliver(Exchange current, HttpObject message) throws IOException {
    if (message instanceof HttpResponse response && response.status().code() >= 200) {
      head = response;
      current.receiver.onHead(response, current);
    }
    HttpResponse finalHead = head;
    if (finalHead == null || !(message instanceof HttpContent content)) {
      return;
    }
    current.receiver.onContent(content.content(), current);
    if (content instanceof LastHttpContent) {
      exchange = null;
      setReading(true);
      current.succeed();
      if (HttpUtil.isKeepAlive(finalHead) && System.nanoTime() - openedAt < LIFE_NANOS) {
        onIdle.accept(this);
      } else {
        close();
      }
    }
  }

  private static void reject(Exchange current, String how, Throwable cause) {
    current.fail(
        new ConsulException(Kind.BAD_RESPONSE, current.server + how + cause.getMessage(), cause));
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (exchange != null) {
      exchange.failUnreachable(new IOException("the connection closed before a whole response"));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    // TLS wraps its errors.
    Throwable inner = thrown instanceof DecoderException ? thrown.getCause() : null;
    if (exchange != null) {
      exchange.failUnreachable(inner == null ? thrown : inner);
    }
    close();
  }

  boolean isOpen() {
    return !closing && channel.isActive();
  }

  void setReading(boolean reading) {
    channel.config().setAutoRead(reading);
  }

  void close() {
    closing = true; // with TLS, the socket stays open for a moment
    channel.close();
  }
}
