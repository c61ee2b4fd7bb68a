package io.paceline.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Ports for tests that must know a port before it is bound, or that need one that stays closed.
 *
 * <p>A port that the kernel chose and the test released can go to any concurrent test. These ports
 * are below the kernel's ephemeral range, and each JVM has its own block of them. Thread-safe.
 */
public final class Ports {
  private static final int FIRST = 20_000;
  private static final int END = 32_000;
  private static final int BLOCK_SIZE = 200;

  /** Holds the first port of the block until the JVM ends, so that other JVMs skip the block. */
  private static final ServerSocket RESERVATION = reserveBlock();

  private static int offset;

  private Ports() {}

  /** The next port of this JVM's block that is free for TCP and UDP. */
  public static synchronized int free() {
    for (int i = 0; i < BLOCK_SIZE; i++) {
      offset = (offset + 1) % BLOCK_SIZE;
      int port = RESERVATION.getLocalPort() + offset;
      if (isFree(port)) {
        return port;
      }
    }
    throw new IllegalStateException("no free port in the block at " + RESERVATION.getLocalPort());
  }

  private static boolean isFree(int port) {
    try {
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
      new DatagramSocket(port, InetAddress.getLoopbackAddress()).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static ServerSocket reserveBlock() {
    for (int port = FIRST; ; port += BLOCK_SIZE) {
      try {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
      } catch (IOException e) {
        if (port + BLOCK_SIZE >= END) {
          throw new IllegalStateException("no free block of ports below " + END, e);
        }
      }
    }
  }
}
