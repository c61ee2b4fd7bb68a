package io.paceline.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Allocates ports for tests that need a port number before binding it, or a port that nothing
 * listens on.
 *
 * <p>Binding and releasing an ephemeral port is racy because the kernel may hand it to a concurrent
 * test. Instead, each JVM reserves its own block of ports below the ephemeral range. Thread-safe.
 */
public final class Ports {
  private static final int FIRST = 20_000;
  private static final int END = 32_000;
  private static final int BLOCK_SIZE = 200;

  /** Keeps the block's first port bound until the JVM exits so that other JVMs skip this block. */
  private static final ServerSocket RESERVATION = reserveBlock();

  private static int offset;

  private Ports() {}

  /** Returns the next port in this JVM's block that is free for both TCP and UDP. */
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
