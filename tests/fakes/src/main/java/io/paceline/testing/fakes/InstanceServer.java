package io.paceline.testing.fakes;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLSession;

/**
 * A protocol-independent test server on a real socket. It responds with its own name unless a test
 * injects a fault.
 */
public interface InstanceServer extends AutoCloseable {
  /** Returns the port that the server listens on. */
  int port();

  /** Returns the request bodies received so far. */
  List<String> bodies();

  /**
   * Returns how many connections have carried a request. Connections that only probe the host are
   * not counted.
   */
  int accepted();

  /** Returns the server names (SNI) of the TLS connections that have carried a request. */
  List<String> serverNames();

  /** Returns the SNI server names that the client requested in the given session. */
  static List<String> serverNames(SSLSession session) {
    return ((ExtendedSSLSession) session)
        .getRequestedServerNames().stream()
            .map(name -> new String(name.getEncoded(), US_ASCII))
            .toList();
  }

  /** Returns whether clients have abandoned every unanswered request. */
  boolean isAbandoned();

  /** Makes the server hang: it accepts connections and requests, but never responds. */
  void freeze();

  /** Makes the server respond with a server error whose text is "broken". */
  void fail();

  /** Makes the server respond with its name again. */
  void recover();

  /** Closes all sockets, as the kernel does for a killed process. */
  @Override
  void close() throws IOException;
}
