package io.paceline.benchmarks.calls.apps;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.paceline.Paceline;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * The service of {@link SpringOrders} on the JDK's HTTP server, with an embedded member. It starts
 * with much less CPU time, so one machine can restart it every few seconds.
 */
public final class PlainOrders {
  private PlainOrders() {}

  /** Starts the server. Takes the same arguments as {@link PlainCaller}, followed by the port. */
  public static void main(String[] args) throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    int port = Integer.parseInt(args[3]);
    byte[] response = args[3].getBytes(UTF_8);
    HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);
    server.createContext(
        "/",
        exchange -> {
          String id = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          System.out.println("executed " + id);
          exchange.sendResponseHeaders(200, response.length);
          exchange.getResponseBody().write(response);
          exchange.close();
        });
    server.start();
    Paceline member =
        Paceline.builder()
            .node("orders-" + port)
            .bind(args[0])
            .key(args[1])
            .join(args[2].split(",", -1))
            .shutdownHook(false)
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(member, server)));
    member.register("orders", port);
    System.out.println("ready for calls");
  }

  private static void stop(Paceline member, HttpServer server) {
    member.close();
    server.stop(1);
  }
}
