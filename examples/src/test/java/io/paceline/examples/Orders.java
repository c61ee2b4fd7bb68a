package io.paceline.examples;

// region file
import com.sun.net.httpserver.HttpServer;
import io.paceline.Paceline;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** A web server that registers itself as the service "orders". */
public class Orders {
  public static void main(String[] args) throws Exception {
    int port = Integer.parseInt(args[0]);
    byte[] greeting = ("hello from port " + port).getBytes(StandardCharsets.UTF_8);
    HttpServer server = HttpServer.create(new InetSocketAddress("localhost", port), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, greeting.length);
          exchange.getResponseBody().write(greeting);
          exchange.close();
        });
    server.start();

    Paceline paceline = Paceline.builder().join("localhost").start();
    paceline.register("orders", port);
    System.out.println("orders runs as process " + ProcessHandle.current().pid());
  }
}
// endregion
