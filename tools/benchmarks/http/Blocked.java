import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Opens many blocking queries for one service from a single thread, then changes the service. Prints the server's memory growth (MB), its thread count, and
 * the milliseconds from the change until the last response.
 *
 * <p>Arguments: HOST:PORT, the number of clients, the server's process id.
 */
final class Blocked {
  private static final String SERVICE = "/v1/health/service/web?passing";
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  private static String agent = "";

  private Blocked() {}

  public static void main(String[] arguments) throws Exception {
    agent = arguments[0];
    int clients = Integer.parseInt(arguments[1]);
    long pid = Long.parseLong(arguments[2]);
    String index = get(SERVICE).headers().firstValue("X-Consul-Index").orElseThrow();
    double before = residentMegabytes(pid);
    try (Selector selector = Selector.open()) {
      connect(selector, clients, SERVICE + "&wait=10m&index=" + index);
      if (selector.select(3_000) > 0) { // time enough to take all of them in
        throw new IllegalStateException("a blocking query returned before the change");
      }
      double held = residentMegabytes(pid);
      long threads = threads(pid);
      long changed = System.nanoTime();
      put("/v1/agent/service/register", "{\"Name\":\"web\",\"ID\":\"new\",\"Port\":7999}");
      awaitAnswers(selector, clients);
      long latencyMillis = (System.nanoTime() - changed) / 1_000_000;
      System.out.printf("%.1f %d %d%n", held - before, threads, latencyMillis);
    }
    put("/v1/agent/service/deregister/new", "");
  }

  private static void connect(Selector selector, int clients, String path) throws IOException {
    String host = agent.substring(0, agent.indexOf(':'));
    int port = Integer.parseInt(agent.substring(agent.indexOf(':') + 1));
    byte[] request =
        ("GET " + path + " HTTP/1.1\r\nHost: " + agent + "\r\n\r\n")
            .getBytes(StandardCharsets.US_ASCII);
    for (int i = 0; i < clients; i++) {
      SocketChannel channel = SocketChannel.open(new InetSocketAddress(host, port));
      channel.write(ByteBuffer.wrap(request)); // fits into an empty socket
      channel.configureBlocking(false);
      channel.register(selector, SelectionKey.OP_READ);
    }
  }

  private static void awaitAnswers(Selector selector, int clients) throws IOException {
    ByteBuffer answer = ByteBuffer.allocate(64 << 10);
    for (int answered = 0; answered < clients; ) {
      if (selector.select(60_000) == 0) {
        throw new IllegalStateException("only " + answered + " queries returned");
      }
      for (SelectionKey key : selector.selectedKeys()) {
        int read = ((SocketChannel) key.channel()).read(answer.clear());
        String head = new String(answer.array(), 0, Math.max(0, read), StandardCharsets.US_ASCII);
        if (!head.startsWith("HTTP/1.1 200")) {
          throw new IllegalStateException("unexpected response: " + head);
        }
        key.cancel();
        answered++;
      }
      selector.selectedKeys().clear();
    }
  }

  private static double residentMegabytes(long pid) throws IOException {
    return status(pid, "VmRSS:") / 1024.0;
  }

  private static long threads(long pid) throws IOException {
    return status(pid, "Threads:");
  }

  private static long status(long pid, String name) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"))) {
      if (line.startsWith(name)) {
        return Long.parseLong(line.replaceAll("\\D", ""));
      }
    }
    throw new IllegalStateException("no " + name);
  }

  private static HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(URI.create("http://" + agent + path)));
  }

  private static void put(String path, String body) throws IOException, InterruptedException {
    send(
        HttpRequest.newBuilder(URI.create("http://" + agent + path))
            .PUT(HttpRequest.BodyPublishers.ofString(body)));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    HttpResponse<String> answer =
        CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() != 200) {
      throw new IllegalStateException(answer.statusCode() + ": " + answer.body());
    }
    return answer;
  }
}
