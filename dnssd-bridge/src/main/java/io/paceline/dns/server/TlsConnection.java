package io.paceline.dns.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** The TLS layer below a {@link TcpConnection} (RFC 7858). Owned by one event loop. */
final class TlsConnection extends SslHandler {
  private static final long HANDSHAKE_MILLIS_MAX = 5_000;

  TlsConnection(SSLEngine engine) {
    super(engine);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"dot"});
    engine.setSSLParameters(parameters);
    setHandshakeTimeoutMillis(HANDSHAKE_MILLIS_MAX);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) throws Exception {
    super.handlerAdded(ctx);
    // A renegotiation of TLS 1.2 would bypass the limit on handshakes.
    handshakeFuture().addListener(done -> engine().setEnableSessionCreation(false));
    // close_notify is the half-close of TLS.
    sslCloseFuture()
        .addListener(closed -> ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE));
  }
}
