package io.paceline.common.internal.net;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;

/**
 * Recognizes socket errors in any system language. Thread-safe.
 *
 * <p>The JDK and Netty 4.1 use one exception type for several errors, and expose errno only as the
 * text of {@code strerror}, which glibc translates. So this class learns an error's text by
 * provoking that error on loopback.
 */
public final class SocketErrors {
  private static final String REFUSED = "Connection refused";

  /** The text that Netty 4.2's epoll transport uses for ECONNREFUSED. */
  private static final String REFUSED_ERRNO = "error(-111)";

  private static final InetSocketAddress PORT_ZERO =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  /** The connect timeout, which only matters if a firewall drops loopback packets. */
  private static final int CONNECT_TIMEOUT_MILLIS = 100;

  private static final String LOCALIZED_REFUSED = provokeRefusal();

  private SocketErrors() {}

  /**
   * Initializes this class. Call it at startup, because the first error may be a lack of file
   * descriptors, and then neither this class nor the JDK's socket classes would ever initialize.
   */
  public static void preload() {}

  /** Returns whether a connection failed because no process listens on the port (ECONNREFUSED). */
  public static boolean isRefused(Throwable failure) {
    String message = message(failure);
    return message.contains(REFUSED_ERRNO) || message.contains(LOCALIZED_REFUSED);
  }

  /** Returns "Connection refused" for ECONNREFUSED, and the exception's message otherwise. */
  public static String describe(Throwable failure) {
    return isRefused(failure) ? REFUSED : message(failure);
  }

  /** Returns whether a bind failed because the port is already in use (EADDRINUSE). */
  public static boolean isInUse(Throwable failure) {
    try (SocketChannel first = SocketChannel.open();
        SocketChannel second = SocketChannel.open()) {
      first.bind(PORT_ZERO);
      try {
        second.bind(first.getLocalAddress());
        return false;
      } catch (BindException inUse) {
        return message(failure).contains(systemText(inUse));
      }
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns whether this host cannot bind the address on any port (EADDRNOTAVAIL). */
  public static boolean isUnavailable(InetAddress address) {
    try (SocketChannel socket = SocketChannel.open()) {
      socket.bind(new InetSocketAddress(address, 0));
      return false;
    } catch (BindException | UnsupportedAddressTypeException _) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * Returns the localized ECONNREFUSED message by connecting to port 0, which Linux always refuses.
   * macOS and Windows report an invalid address instead, but their message is always in English.
   */
  private static String provokeRefusal() {
    try (SocketChannel socket = SocketChannel.open()) {
      socket.socket().connect(PORT_ZERO, CONNECT_TIMEOUT_MILLIS);
      return REFUSED;
    } catch (IOException e) {
      return e instanceof ConnectException ? systemText(e) : REFUSED;
    }
  }

  /** Returns the OS error text without the system call or address that the JDK may append. */
  private static String systemText(IOException e) {
    return message(e).split(":", 2)[0];
  }

  private static String message(Throwable failure) {
    return requireNonNullElse(failure.getMessage(), failure.toString());
  }
}
