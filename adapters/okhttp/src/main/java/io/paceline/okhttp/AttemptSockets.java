package io.paceline.okhttp;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;
import javax.net.SocketFactory;

/**
 * Makes the sockets of one attempt, and shows each to a listener before OkHttp connects it. In
 * place of the default factory's sockets it makes ones with a channel, which {@link PooledSockets}
 * needs.
 */
final class AttemptSockets extends SocketFactory {
  private final SocketFactory factory;
  private final Consumer<Socket> listener;

  AttemptSockets(SocketFactory factory, Consumer<Socket> listener) {
    this.factory = factory;
    this.listener = listener;
  }

  @Override
  public Socket createSocket() throws IOException {
    boolean isDefault = factory.equals(SocketFactory.getDefault());
    Socket socket = isDefault ? SocketChannel.open().socket() : factory.createSocket();
    listener.accept(socket);
    return socket;
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException("OkHttp asks only for unconnected sockets");
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException("OkHttp asks only for unconnected sockets");
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw new UnsupportedOperationException("OkHttp asks only for unconnected sockets");
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException("OkHttp asks only for unconnected sockets");
  }
}
