package io.paceline.examples;

// region file
import com.sun.net.httpserver.HttpServer;
import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.HealthCheck;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;

/** A web server that uses gossip, DNS and Consul. Its argument is the instance's number. */
public class AllTogether {
  public static void main(String[] args) throws Exception {
    int number = args.length > 0 ? Integer.parseInt(args[0]) : 1;
    int port = 8080 + number;

    Paceline paceline =
        Paceline.builder()
            .node("web-node-" + number)
            .join("localhost") // gossip with the other members on this machine
            .dns(8600 + number) // answer DNS queries
            .consul("localhost:8500") // register in Consul, and read its catalog
            .consul(consul -> consul.keepName(true)) // without the prefix "paceline-"
            .start();

    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    HttpServer server = HttpServer.create(address, 0);
    server.createContext("/health", exchange -> exchange.sendResponseHeaders(204, -1));
    server.start();

    String health = "http://127.0.0.1:" + port + "/health";
    paceline.register(
        ServiceInstance.builder("web").port(port).meta("version", "1.4").build(),
        HealthCheck.http(health).interval(Duration.ofSeconds(1)).build());
  }
}
// endregion
