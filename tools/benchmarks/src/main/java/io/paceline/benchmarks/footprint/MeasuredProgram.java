package io.paceline.benchmarks.footprint;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;

/**
 * A program that joins a cluster on an address of its own and answers there.
 *
 * @param answersDns by UDP at port 8600; Serf does not, and is asked for a connection to its port
 *     7373 instead
 */
record MeasuredProgram(String name, String ip, boolean answersDns, List<String> command) {
  /** {@code consul. SOA}, which needs no service. */
  private static final byte[] QUERY = {
    1, 2, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 6, 'c', 'o', 'n', 's', 'u', 'l', 0, 0, 6, 0, 1
  };

  private static final int RCODE = 0x0f;

  /** Asks until there is an answer; the resolution is about a millisecond. */
  void awaitAnswer(Process process) throws IOException, InterruptedException {
    while (!(answersDns ? answers() : accepts())) {
      if (!process.isAlive()) {
        throw new IOException(name + " has ended");
      }
      Thread.sleep(1);
    }
  }

  private boolean answers() throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(InetAddress.getByName(ip), 8600));
      socket.setSoTimeout(50);
      socket.send(new DatagramPacket(QUERY, QUERY.length));
      DatagramPacket answer = new DatagramPacket(new byte[512], 512);
      socket.receive(answer);
      return (answer.getData()[3] & RCODE) == 0;
    } catch (SocketTimeoutException | PortUnreachableException notYet) {
      return false;
    }
  }

  private boolean accepts() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(ip, 7373));
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }
}
