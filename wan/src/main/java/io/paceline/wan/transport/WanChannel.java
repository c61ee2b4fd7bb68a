package io.paceline.wan.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.common.tls.PemTls;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.gossip.wire.WireFormatException.Reason;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * One TCP connection of the WAN port: frames, their protection, and the queue of unsent bytes.
 * Confined to the stream loop.
 *
 * <pre>kind 1 | length 2 | message</pre>
 *
 * Between datacenters the frames are inside TLS. Within a pool, {@link PoolFrames} seals each
 * message. The first byte of a connection distinguishes the two cases.
 */
final class WanChannel extends ByteToMessageDecoder implements WanStream {
  private static final int TLS_HANDSHAKE = 0x16;
  private static final int POOL = 'P';
  private static final int REMOTE = 'W';
  private static final int HEADER_BYTES = 3;

  /** Netty's approximate memory overhead per queued write. */
  private static final int WRITE_OVERHEAD_BYTES = 200;

  private final WanTransport transport;
  private final String peer;
  private final PoolFrames poolFrames;
  private final List<Bytes> early = new ArrayList<>();

  private @Nullable Channel channel;
  private boolean inPool;

  /** Whether the engine has been given this stream. An accepted stream must authenticate first. */
  private boolean admitted;

  private @Nullable SSLEngine tlsEngine;
  private String closedReason = LinkFailure.CLOSED;
  private boolean flushing;
  private boolean closed;
  private int partialFrameBytes;
  private long unsentBytes;

  /** The number of unsent bytes, plus the buffer size of a partially received frame. */
  private long queuedBytes;

  private WanChannel(WanTransport transport, String peer) {
    this.transport = transport;
    this.peer = peer;
    this.poolFrames = transport.newPoolFrames();
  }

  static WanChannel accepted(WanTransport transport, Channel channel) {
    WanChannel accepted = new WanChannel(transport, ip(channel).getHostAddress());
    accepted.channel = channel;
    channel.pipeline().addLast(accepted);
    return accepted;
  }

  static WanChannel dialed(WanTransport transport, HostAndPort address, boolean inPool) {
    WanChannel dialed = new WanChannel(transport, address.toString());
    dialed.inPool = inPool;
    dialed.admitted = true;
    if (!inPool && transport.isUsualGossipPort(address.port())) {
      // If the peer closes without responding, assume that we dialed its gossip port, which behaves
      // that way when the pool uses a label.
      dialed.closedReason = LinkFailure.WRONG_PORT;
    }
    return dialed;
  }

  void onConnected(Channel connected) {
    if (closed) {
      connected.close();
      return;
    }
    channel = connected;
    connected.pipeline().addLast(this);
    transport.onProgress(this);
    if (inPool) {
      write(connected, poolFrames.challenge());
    } else {
      transport.tls().ifPresent(tls -> secure(connected, tls.clientEngine()));
      sendEarly();
    }
  }

  private void sendEarly() {
    early.forEach(this::send);
    early.clear();
  }

  private void secure(Channel plain, SSLEngine engine) {
    tlsEngine = engine;
    SslHandler handler = new SslHandler(engine);
    handler.setHandshakeTimeout(WanLimits.OPENING_NANOS, TimeUnit.NANOSECONDS);
    // Verify the peer explicitly, because session resumption skips verification and the certificate
    // may have expired in the meantime.
    handler.handshakeFuture().addListener(done -> verifyPeer(Instant.now()));
    plain.pipeline().addFirst(handler);
    transport.onSecured(this);
  }

  @Override
  public boolean isCertifiedAs(String name) {
    return tlsEngine != null && PemTls.isCertifiedAs(tlsEngine, name);
  }

  /** Fails the connection if its peer is no longer trusted. */
  void verifyPeer(Instant now) {
    SSLEngine engine = tlsEngine;
    if (engine != null) {
      transport.tls().flatMap(tls -> tls.distrust(engine, now)).ifPresent(this::fail);
    }
  }

  private static InetAddress ip(Channel channel) {
    return ((InetSocketAddress) channel.remoteAddress()).getAddress();
  }

  // Reading.

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    ByteBuf bytes = (ByteBuf) message;
    boolean first =
        !admitted && tlsEngine == null && actualReadableBytes() == 0 && bytes.isReadable();
    if (first
        && bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE
        && transport.tls().isPresent()) {
      secure(context.channel(), transport.tls().get().serverEngine());
      context.pipeline().fireChannelRead(bytes);
    } else {
      super.channelRead(context, bytes);
      chargePartialFrame();
    }
  }

  /** Reports progress. Netty calls this even if only part of a TLS record has arrived. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    super.channelReadComplete(context);
    transport.onProgress(this);
  }

  private void chargePartialFrame() {
    int before = partialFrameBytes;
    partialFrameBytes = actualReadableBytes() == 0 ? 0 : internalBuffer().capacity();
    queue(partialFrameBytes - before);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws WireFormatException {
    if (closed) {
      in.skipBytes(in.readableBytes());
      return;
    }
    int kind = in.getByte(in.readerIndex());
    if (!admitted && !poolFrames.isReady()) {
      inPool = kind == POOL;
      requireAllowed(kind, ip(context.channel()));
    }
    require(kind == kind(), LinkFailure.WRONG_PORT);
    if (in.readableBytes() >= HEADER_BYTES
        && in.readableBytes() >= HEADER_BYTES + in.getUnsignedShort(in.readerIndex() + 1)) {
      byte[] body = new byte[in.skipBytes(1).readUnsignedShort()];
      in.readBytes(body);
      if (awaitsChallenge()) {
        onChallenge(context.channel(), body);
      } else {
        deliver(inPool ? poolFrames.unseal(body) : Bytes.wrap(body));
      }
    }
  }

  private boolean awaitsChallenge() {
    return inPool && !poolFrames.isReady();
  }

  private void onChallenge(Channel from, byte[] frame) throws WireFormatException {
    poolFrames.onChallenge(frame);
    if (admitted) { // the dialing side has already sent its challenge
      sendEarly();
    } else {
      write(from, poolFrames.challenge());
    }
  }

  private void requireAllowed(int kind, InetAddress source) throws WireFormatException {
    require(kind != TLS_HANDSHAKE, "the peer uses TLS, but this node has no certificate");
    require(
        kind != POOL || transport.mayBeMember(source),
        "the source address does not belong to a member");
    require(
        kind != REMOTE || tlsEngine != null || transport.allowsPlaintext(source),
        "TLS is required");
  }

  private static void require(boolean valid, String problem) throws WireFormatException {
    if (!valid) {
      throw new WireFormatException(Reason.MALFORMED, problem);
    }
  }

  private void deliver(Bytes message) {
    if (!admitted) {
      admitted = true;
      transport.onAdmitted(this, inPool);
    }
    closedReason = LinkFailure.CLOSED;
    transport.onMessage(this, message);
  }

  private int kind() {
    return inPool ? POOL : REMOTE;
  }

  // Writing.

  @Override
  public void send(Bytes message) {
    if (closed) {
      return;
    }
    if (channel == null || awaitsChallenge()) {
      early.add(message);
    } else {
      write(channel, inPool ? poolFrames.seal(message) : message.toByteArray());
    }
  }

  private void write(Channel to, byte[] body) {
    ByteBuf frame = to.alloc().buffer(HEADER_BYTES + body.length);
    int cost = body.length + WRITE_OVERHEAD_BYTES;
    unsentBytes += cost;
    to.write(frame.writeByte(kind()).writeShort(body.length).writeBytes(body))
        .addListener(done -> onWritten(cost));
    if (transport.isCongested()) {
      to.flush();
    } else if (!flushing) {
      flushing = true;
      to.eventLoop()
          .execute(
              () -> {
                flushing = false;
                to.flush();
              });
    }
    queue(cost);
  }

  @Override
  public boolean isWritable() {
    return !closed && unsentBytes < WanLimits.PART_BYTES;
  }

  private void onWritten(int cost) {
    boolean wasWritable = isWritable();
    unsentBytes -= cost;
    queue(-cost);
    if (!wasWritable && isWritable()) {
      transport.onWritable(this);
    }
  }

  private void queue(long bytes) {
    if (!closed) {
      queuedBytes += bytes;
      transport.onQueued(bytes);
    }
  }

  long queuedBytes() {
    return queuedBytes;
  }

  // Closing.

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context);
    if (admitted) {
      fail(closedReason);
    } else {
      // Close quietly, since this may just be a load balancer's health check.
      close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    fail(
        thrown instanceof DecoderException && thrown.getCause() != null
            ? thrown.getCause()
            : thrown);
  }

  void fail(Throwable cause) {
    fail(LinkFailure.describe(cause));
  }

  void fail(String reason) {
    if (!closed) {
      close();
      transport.onFailed(this, admitted, reason);
    }
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    queue(-queuedBytes);
    closed = true;
    transport.forget(this);
    if (channel != null) {
      channel.flush().close();
    }
  }

  @Override
  public String toString() {
    return peer;
  }
}
