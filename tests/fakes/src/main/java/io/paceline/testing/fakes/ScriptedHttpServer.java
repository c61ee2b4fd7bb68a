package io.paceline.testing.fakes;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLSocket;

/**
 * An HTTP/1.1 server on a real socket that can hang or crash. It records the requests, and by
 * default responds with its name. Thread-safe.
 */
public final class ScriptedHttpServer implements InstanceServer {
  /**
   * A received request, consisting of the request line (without the HTTP version), the Host header
   * and the body.
   */
  public record Received(String line, String host, String body) {}

  private final String name;
  private final ServerSocket listener;
  private final Thread acceptor = new Thread(this::accept, "scripted-http");
  private final List<Socket> connections = new CopyOnWriteArrayList<>();
  private final List<Thread> readers = new CopyOnWriteArrayList<>();
  private final List<Received> received = new ArrayList<>();
  private final Set<Socket> used = new HashSet<>();
  private final Set<Socket> unanswered = new HashSet<>();
  private volatile Function<Received, String> script;

  /** Starts a server on a free port at the given address. */
  public ScriptedHttpServer(String name, String address, ServerSocketFactory sockets)
      throws IOException {
    this.name = name;
    listener = sockets.createServerSocket(0, 128, InetAddress.getByName(address));
    script = request -> response("200 OK", name);
    acceptor.setDaemon(true);
    acceptor.start();
  }

  /** Builds a complete response. The status may be followed by header lines. */
  public static String response(String status, String body) {
    return "HTTP/1.1 " + status + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
  }

  @Override
  public int port() {
    return listener.getLocalPort();
  }

  /**
   * Returns the requests received so far. The scripted response to each of them has already been
   * written.
   */
  public synchronized List<Received> received() {
    return List.copyOf(received);
  }

  @Override
  public List<String> bodies() {
    return received().stream().map(Received::body).toList();
  }

  @Override
  public synchronized List<String> serverNames() {
    return used.stream()
        .filter(SSLSocket.class::isInstance)
        .flatMap(socket -> InstanceServer.serverNames(((SSLSocket) socket).getSession()).stream())
        .toList();
  }

  /**
   * Returns whether all connections with unanswered requests are closed. Other connections may stay
   * open, because a client's pool can hold spare ones.
   */
  @Override
  public synchronized boolean isAbandoned() {
    return unanswered.stream().allMatch(Socket::isClosed);
  }

  @Override
  public synchronized int accepted() {
    return used.size();
  }

  /** Sets the function that produces the raw response to each request. */
  public void respond(Function<Received, String> value) {
    script = value;
  }

  @Override
  public void fail() {
    respond(request -> response("500 Error", "broken"));
  }

  @Override
  public void recover() {
    respond(request -> response("200 OK", name));
  }

  @Override
  public void freeze() {
    respond(request -> "");
  }

  /** Closes all connections, blocking until the underlying sockets are actually closed. */
  public void closeConnections() throws IOException {
    for (Socket socket : connections) {
      socket.close();
    }
    readers.forEach(ScriptedHttpServer::join);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    join(acceptor);
    closeConnections();
  }

  /**
   * Waits for a thread to exit. This is needed because a socket is not fully closed while a thread
   * is still blocked on it.
   */
  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = listener.accept();
        Thread reader = new Thread(() -> serve(socket), "scripted-http-connection");
        reader.setDaemon(true);
        connections.add(socket);
        readers.add(reader);
        reader.start();
      }
    } catch (IOException e) {
      // the listener was closed
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      BufferedReader in =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        handle(read(line.replace(" HTTP/1.1", ""), in), socket);
      }
    } catch (IOException e) {
      // the connection was closed
    }
  }

  private synchronized void handle(Received request, Socket socket) throws IOException {
    received.add(request);
    used.add(socket);
    String response = script.apply(request);
    if (response.isEmpty()) {
      unanswered.add(socket);
    }
    socket.getOutputStream().write(response.getBytes(US_ASCII));
  }

  private static Received read(String first, BufferedReader in) throws IOException {
    String host = "";
    int length = 0;
    boolean isChunked = false;
    for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
      String value = line.substring(line.indexOf(':') + 1).trim();
      String lowerCase = line.toLowerCase(Locale.ROOT);
      host = lowerCase.startsWith("host:") ? value : host;
      length = lowerCase.startsWith("content-length:") ? Integer.parseInt(value) : length;
      isChunked |= lowerCase.equals("transfer-encoding: chunked");
    }
    return new Received(first, host, isChunked ? readChunks(in) : readBody(length, in));
  }

  private static String readChunks(BufferedReader in) throws IOException {
    StringBuilder body = new StringBuilder();
    for (String size = in.readLine(); size != null; size = in.readLine()) {
      String chunk = readBody(Integer.parseInt(size, 16), in);
      in.readLine();
      if (chunk.isEmpty()) {
        return body.toString();
      }
      body.append(chunk);
    }
    throw new EOFException("the body has no last chunk");
  }

  private static String readBody(int length, BufferedReader in) throws IOException {
    StringBuilder body = new StringBuilder();
    for (int i = 0; i < length; i++) {
      body.append((char) in.read());
    }
    return body.toString();
  }
}
