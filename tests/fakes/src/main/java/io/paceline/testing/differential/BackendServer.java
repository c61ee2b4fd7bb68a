package io.paceline.testing.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ServerSocketFactory;

/**
 * Serves a {@link Backend} over HTTP/1.1. The server never closes idle connections, so a request
 * cannot race with a close.
 */
final class BackendServer implements Closeable {
  private final ServerSocket listener;
  private final Backend backend;
  private final Set<Socket> connections = ConcurrentHashMap.newKeySet();

  BackendServer(ServerSocketFactory sockets, InetSocketAddress address, Backend backend)
      throws IOException {
    this.listener = sockets.createServerSocket(address.getPort(), 4_096, address.getAddress());
    this.backend = backend;
    HarnessThreads.SERVERS.execute(this::accept);
  }

  private void accept() {
    try {
      while (true) {
        Socket connection = listener.accept();
        connections.add(connection);
        HarnessThreads.SERVERS.execute(() -> serve(connection));
      }
    } catch (IOException e) {
      // The listener was closed.
    }
  }

  private void serve(Socket connection) {
    try (connection) {
      connection.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(connection.getInputStream());
      for (String reply = handle(in); !reply.equals(Backend.DROP); reply = handle(in)) {
        String status = reply.equals(Backend.REJECT) ? "503 Service Unavailable" : "200 OK";
        String head = "HTTP/1.1 " + status + "\r\nContent-Type: text/plain\r\nContent-Length: ";
        connection
            .getOutputStream()
            .write((head + reply.length() + "\r\n\r\n" + reply).getBytes(UTF_8));
      }
    } catch (IOException | InterruptedException e) {
      // The client has disconnected, or the run is over.
    } finally {
      connections.remove(connection);
    }
  }

  private String handle(InputStream in) throws IOException, InterruptedException {
    String[] requestLine = line(in).split(" ", -1);
    Map<String, String> headers = new HashMap<>();
    for (String line = line(in); !line.isEmpty(); line = line(in)) {
      String[] header = line.toLowerCase(Locale.ROOT).split(":", 2);
      headers.put(header[0], header[1].trim());
    }
    String body =
        headers.containsKey("transfer-encoding")
            ? chunks(in)
            : new String(
                in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0"))),
                UTF_8);
    return backend.handle(
        Order.parse(requestLine[0], requestLine[1], body),
        headers.containsKey(Order.FILTER_HEADER));
  }

  private static String chunks(InputStream in) throws IOException {
    StringBuilder body = new StringBuilder();
    int size;
    do {
      size = Integer.parseInt(line(in), 16);
      body.append(new String(in.readNBytes(size), UTF_8));
      line(in);
    } while (size > 0);
    return body.toString();
  }

  private static String line(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      line.append((char) next);
    }
    return line.toString().trim();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket connection : connections) {
      connection.close();
    }
  }
}
