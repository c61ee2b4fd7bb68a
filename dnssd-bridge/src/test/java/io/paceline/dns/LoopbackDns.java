package io.paceline.dns;

import io.paceline.dns.internal.server.DnsLimits;
import io.paceline.dns.internal.server.NettyTransport;
import io.paceline.dns.internal.server.UnicastServer;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import org.xbill.DNS.Message;

/** Starts a server on the loopback interface and queries it over UDP and TCP. */
public final class LoopbackDns {
  public static final int TIMEOUT_MILLIS = 20_000;

  public static final DnsLimits LIMITS = DnsLimits.DEFAULT.withEventLoops(2);

  private LoopbackDns() {}

  public static DnsConfig.Builder config(String address) {
    return DnsConfig.builder().bind(new InetSocketAddress(address, 0));
  }

  public static UnicastServer start(NettyTransport transport) throws IOException {
    return start(transport, config("127.0.0.1").build());
  }

  public static UnicastServer start(NettyTransport transport, DnsConfig config) throws IOException {
    return start(transport, config, LIMITS);
  }

  public static UnicastServer start(NettyTransport transport, DnsLimits limits) throws IOException {
    return start(transport, config("127.0.0.1").build(), limits);
  }

  private static UnicastServer start(NettyTransport transport, DnsConfig config, DnsLimits limits)
      throws IOException {
    return UnicastServer.start(
        config, limits, ConsulVectorCatalog.load().serviceCatalog(), transport);
  }

  public static boolean readEnd(Socket socket) {
    try {
      return socket.getInputStream().read() == -1;
    } catch (java.net.SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      // The connection was reset because the server closed it with unread data.
      return true;
    }
  }

  public static Message udp(UnicastServer server, byte[] query) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      return udp(server, query, socket);
    }
  }

  private static Message udp(UnicastServer server, byte[] query, DatagramSocket socket)
      throws IOException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.send(new DatagramPacket(query, query.length, server.address()));
    DatagramPacket response = new DatagramPacket(new byte[65_535], 65_535);
    socket.receive(response);
    return new Message(Arrays.copyOf(response.getData(), response.getLength()));
  }

  public static Socket connect(UnicastServer server) throws IOException {
    Socket socket = new Socket();
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.connect(server.address());
    return socket;
  }

  public static void send(Socket socket, byte[] query) throws IOException {
    socket.getOutputStream().write(framed(query));
  }

  public static byte[] framed(byte[]... queries) throws IOException {
    var bytes = new java.io.ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    for (byte[] query : queries) {
      out.writeShort(query.length);
      out.write(query);
    }
    return bytes.toByteArray();
  }

  public static Message receive(Socket socket) throws IOException {
    return new Message(receiveBytes(socket));
  }

  public static byte[] receiveBytes(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    byte[] response = new byte[in.readUnsignedShort()];
    in.readFully(response);
    return response;
  }
}
