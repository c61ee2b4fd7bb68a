package io.paceline.benchmarks.calls.apps;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** An HTTP server with no Paceline dependency, representing an application behind an agent. */
public final class PlainWebServer {
  private PlainWebServer() {}

  /** Starts the server on the port given as the only argument. */
  public static void main(String[] args) throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    byte[] port = args[0].getBytes(UTF_8);
    var address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]));
    HttpServer server = HttpServer.create(address, 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, port.length);
          exchange.getResponseBody().write(port);
          exchange.close();
        });
    server.start();
    System.out.println("ready for calls");
  }
}
