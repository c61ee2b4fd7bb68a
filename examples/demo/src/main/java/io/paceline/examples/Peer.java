package io.paceline.examples;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An agent of the demo, in a separate process, on free loopback ports. */
final class Peer implements AutoCloseable {
  private static final Pattern BANNER =
      Pattern.compile("(\\S+) is up: gossip (\\S+), DNS \\S+:(\\d+), HTTP ([^\\s,]+)");
  private static final int MAX_MILLIS = 60_000;

  private final DemoProcess process;
  private final String gossip;
  private final int dnsPort;
  private final String http;

  private Peer(DemoProcess process, Matcher banner) {
    this.process = process;
    this.gossip = banner.group(2);
    this.dnsPort = Integer.parseInt(banner.group(3));
    this.http = banner.group(4);
  }

  /** Runs {@code paceline agent} with this program's class path and waits until it is listening. */
  static Peer start(String name, List<String> options) throws IOException {
    List<String> command = new ArrayList<>(List.of("agent", "--profile", "local"));
    command.addAll(List.of("--node", name, "--bind", "127.0.0.1:0"));
    command.addAll(List.of("--dns", "127.0.0.1:0", "--http", "127.0.0.1:0"));
    command.addAll(options);
    DemoProcess process = DemoProcess.start("io.paceline.sidecar.Main", command);
    Matcher banner = BANNER.matcher(process.banner());
    if (!banner.matches()) {
      process.close();
      throw new IOException(name + " did not print its addresses");
    }
    return new Peer(process, banner);
  }

  String gossip() {
    return gossip;
  }

  InetSocketAddress dns() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), dnsPort);
  }

  /** Returns the HTTP address as {@code HOST:PORT}. */
  String http() {
    return http;
  }

  /** Registers a service, like {@code paceline register --name … --port …}. */
  void register(String service, int port) throws IOException {
    send("{\"Name\":\"" + service + "\",\"Port\":" + port + "}");
  }

  /** Registers a service with a path in its metadata, like {@code --meta path=…}. */
  void register(String service, int port, String path) throws IOException {
    String json = "{\"Name\":\"%s\",\"Port\":%s,\"Meta\":{\"path\":\"%s\"}}";
    send(json.formatted(service, port, path));
  }

  private void send(String registration) throws IOException {
    HttpURLConnection request =
        (HttpURLConnection)
            URI.create("http://" + http + "/v1/agent/service/register")
                .toURL()
                .openConnection(Proxy.NO_PROXY);
    request.setRequestMethod("PUT");
    request.setConnectTimeout(MAX_MILLIS);
    request.setReadTimeout(MAX_MILLIS);
    request.setDoOutput(true);
    request.getOutputStream().write(registration.getBytes(StandardCharsets.UTF_8));
    if (request.getResponseCode() != HttpURLConnection.HTTP_OK) {
      throw new IOException("the registration was rejected: " + request.getResponseMessage());
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
