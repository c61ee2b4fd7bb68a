package io.paceline.catalog.registry;

import io.paceline.catalog.HostAndPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One run of a probe, which its check may abort. It opens the probe's sockets, only to addresses
 * that checks may reach, and closes them: an interrupt does not end a wait for a socket. Safe for
 * use by many threads.
 */
public final class ProbeRun {
  private final Duration timeout;
  private final Predicate<? super InetAddress> reachable;

  // guarded by this
  private final List<AutoCloseable> opened = new ArrayList<>();
  private @Nullable Thread worker;
  private boolean aborted;

  /** A run that has not started. */
  public ProbeRun(Duration timeout, Predicate<? super InetAddress> reachable) {
    this.timeout = timeout;
    this.reachable = reachable;
  }

  /** Runs the probe on the calling thread; no socket is left afterwards. */
  public CheckResult execute(Probe probe) throws Exception {
    synchronized (this) {
      requireNotAborted();
      worker = Thread.currentThread();
    }
    try {
      return probe.execute(this);
    } finally {
      synchronized (this) {
        worker = null;
        abort();
      }
    }
  }

  /**
   * Resolved on each run, since addresses may change; all addresses of the host must be allowed.
   */
  List<InetAddress> resolve(String host) throws IOException {
    List<InetAddress> addresses = List.of(InetAddress.getAllByName(host));
    if (!addresses.stream().allMatch(reachable)) {
      throw new IOException(host + " is not an address that checks may reach");
    }
    return addresses;
  }

  /** Connects to the first address that accepts: a server at localhost may have only ::1. */
  private Socket connectPlain(HostAndPort target) throws IOException {
    List<InetAddress> addresses = resolve(target.host());
    IOException failure = null;
    for (InetAddress address : addresses) {
      Socket socket = opened(new Socket(Proxy.NO_PROXY));
      try {
        socket.connect(
            new InetSocketAddress(address, target.port()),
            Math.max(1, timeoutMillis() / addresses.size()));
        socket.setSoTimeout(timeoutMillis());
        socket.setTcpNoDelay(true);
        return socket;
      } catch (IOException e) {
        failure = failure == null ? e : failure;
      }
    }
    String reason = Objects.requireNonNull(failure).getMessage();
    throw new IOException("could not connect to " + target + ": " + reason, failure);
  }

  /** Connects with TLS, if it is given, offering application protocols such as {@code h2}. */
  Socket connect(HostAndPort target, @Nullable CheckTls tls, String... protocols)
      throws IOException, GeneralSecurityException {
    Socket plain = connectPlain(target);
    return tls == null ? plain : tls.secure(plain, target.host(), protocols);
  }

  /** For the run as a whole; also the limit of each of its steps. */
  int timeoutMillis() {
    return (int) Math.min(Math.max(1, timeout.toMillis()), Integer.MAX_VALUE);
  }

  /** Closes the resource when the run ends or is aborted. */
  synchronized <T extends AutoCloseable> T opened(T resource) throws IOException {
    opened.add(resource);
    requireNotAborted();
    return resource;
  }

  private void requireNotAborted() throws IOException {
    if (aborted) {
      throw new IOException("the run was aborted");
    }
  }

  /** Interrupts the probe and closes its sockets. */
  public synchronized void abort() {
    aborted = true;
    if (worker != null) {
      worker.interrupt();
    }
    opened.forEach(ProbeRun::close);
  }

  private static void close(AutoCloseable resource) {
    try {
      resource.close();
    } catch (Exception e) {
      // the run has its result already
    }
  }
}
