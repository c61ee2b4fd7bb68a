package io.paceline.dns.mdns;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.MulticastSocket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import javax.jmdns.impl.DNSCache;
import javax.jmdns.impl.DNSRecord;
import javax.jmdns.impl.JmDNSImpl;
import org.jspecify.annotations.Nullable;

/**
 * A JmDNS that only applies responses to a cache, on its own thread (RFC 6762 section 10). It has
 * no responder and no timers, and it does not read the network: its own socket serves one IP
 * family, and accepts packets from any source (ADR 81). Thread-safe.
 */
final class SilentJmdns implements AutoCloseable {
  /** The size of the queue. Like a socket's buffer, it drops what does not fit. */
  private static final int QUEUED_MAX = 512;

  private final DNSCache cache;
  private final BlockingQueue<byte[]> queue = new LinkedBlockingQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();
  private final MulticastSocket socket = new QueueSocket();
  private final JmDNSImpl jmdns;
  private volatile @Nullable Thread reader;

  SilentJmdns(DNSCache cache) throws IOException {
    this.cache = cache;
    try {
      jmdns = new Reader();
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Queues a response; returns false if it was dropped. */
  boolean offer(byte[] response) {
    if (unfinished.get() >= QUEUED_MAX) {
      return false;
    }
    unfinished.incrementAndGet();
    return queue.add(response);
  }

  /** Returns whether the cache shows all responses so far. */
  boolean isIdle() {
    return unfinished.get() == 0;
  }

  /** Returns whether an exception has ended JmDNS's thread. */
  boolean hasFailed() {
    Thread thread = reader;
    return thread != null && !thread.isAlive();
  }

  @Override
  public void close() {
    socket.close();
    queue.add(new byte[0]); // wakes the reader
    jmdns.close();
  }

  /** A socket that is never bound, and reads from the queue instead. */
  private final class QueueSocket extends MulticastSocket {
    QueueSocket() throws IOException {
      super((SocketAddress) null);
    }

    @Override
    public void receive(DatagramPacket packet) throws IOException {
      if (reader != null) {
        unfinished.decrementAndGet(); // JmDNS has applied the previous response
      }
      reader = Thread.currentThread();
      try {
        byte[] response = queue.take();
        if (isClosed()) {
          throw new SocketException("closed");
        }
        packet.setLength(Math.min(response.length, packet.getLength()));
        System.arraycopy(response, 0, packet.getData(), 0, packet.getLength());
        packet.setPort(MdnsMessage.PORT);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new SocketException("interrupted");
      }
    }
  }

  /**
   * This class has no fields, because the superclass's constructor already starts the reading
   * thread.
   */
  private final class Reader extends JmDNSImpl {
    /** JmDNS always opens sockets. At a link's address, they would take the responder's queries. */
    Reader() throws IOException {
      super(InetAddress.getLoopbackAddress(), "paceline_browser");
      super.getSocket().close();
    }

    @Override
    public MulticastSocket getSocket() {
      return socket;
    }

    @Override
    public DNSCache getCache() {
      return cache;
    }

    /** JmDNS would keep every type that it has seen, for its responder. */
    @Override
    public boolean registerServiceType(String type) {
      return false;
    }

    /** JmDNS's events report instances that have ended, so the cache is read instead. */
    @Override
    public void updateRecord(long now, DNSRecord record, Operation operation) {}

    @Override
    public void recover() {}

    /** JmDNS logs a warning if its socket closes while it is running. */
    @Override
    public boolean isClosed() {
      return socket.isClosed();
    }

    @Override
    public void startProber() {}

    @Override
    public void startReaper() {}

    @Override
    public void startCanceler() {}

    /** JmDNS would start both timers, of which one is no daemon, only to cancel them. */
    @Override
    public void cancelTimer() {}

    @Override
    public void cancelStateTimer() {}

    @Override
    public boolean waitForCanceled(long timeout) {
      return true;
    }
  }
}
