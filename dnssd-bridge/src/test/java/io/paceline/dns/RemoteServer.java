package io.paceline.dns;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import org.xbill.DNS.Message;

/** Queries the DNS server at the given address over plain sockets. */
public record RemoteServer(InetSocketAddress address) {
  private static final int TIMEOUT_MILLIS = 20_000;

  public Message udp(byte[] query) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.send(new DatagramPacket(query, query.length, address));
      DatagramPacket response = new DatagramPacket(new byte[65_535], 65_535);
      socket.receive(response);
      return new Message(Arrays.copyOf(response.getData(), response.getLength()));
    }
  }

  public Message tcp(byte[] query) throws IOException {
    try (Socket socket = new Socket()) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(address);
      var out = new DataOutputStream(socket.getOutputStream());
      out.writeShort(query.length);
      out.write(query);
      var in = new DataInputStream(socket.getInputStream());
      byte[] response = new byte[in.readUnsignedShort()];
      in.readFully(response);
      return new Message(response);
    }
  }
}
