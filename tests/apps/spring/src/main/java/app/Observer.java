package app;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * A plain HTTP server that is not registered in the catalog. It prints the requests that it
 * receives from an application, as well as the application's beans.
 */
final class Observer {
  /**
   * A request body that exposes differences in how JSON libraries serialize nulls and angle
   * brackets.
   */
  public record Order(String item, String note) {}

  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

  Observer() throws IOException {
    server.createContext("/", Observer::respond);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Sends requests that reveal whether a client retries, follows redirects or stores cookies. */
  void observe(String client, BiConsumer<String, Order> post) {
    for (String status : List.of("200", "503", "303")) {
      try {
        post.accept(status, new Order("<tea>", null));
        System.out.println("call " + client + " " + status + " returned");
      } catch (RuntimeException e) {
        System.out.println("call " + client + " " + status + " threw " + e.getClass().getName());
      }
    }
  }

  /** Prints the class of each bean, and exits. */
  void finish(ApplicationContext context) {
    for (String name : context.getBeanDefinitionNames()) {
      String type = ClassUtils.getUserClass(context.getType(name)).getName();
      System.out.println("bean " + name + " " + type.replaceAll("\\$(\\$Lambda|Proxy).*", ""));
    }
    System.exit(0);
  }

  private static void respond(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    // The ports differ between runs.
    String headers =
        new TreeMap<>(exchange.getRequestHeaders()).toString().replaceAll("(:|port=\\[)\\d+", "");
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    System.out.println(String.join(" ", "call", exchange.getRequestMethod(), path, headers, body));
    exchange.getResponseHeaders().add("Set-Cookie", "SESSION=alice; Path=/");
    exchange.getResponseHeaders().add("Location", "/200");
    exchange.sendResponseHeaders(Integer.parseInt(path.substring(1)), -1);
    exchange.close();
  }
}
