package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.internal.server.UnicastServer;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.MarkdownPage;
import io.paceline.testing.Ports;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Repository;
import io.paceline.testing.fakes.FakeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests Envoy, nginx, gRPC and the MongoDB driver, using the example configurations in
 * docs/guide/dns.md.
 */
@Interop
class DocumentedClientsInteropTest {
  private static final String FIRST = "127.0.0.2";
  private static final String SECOND = "127.0.0.3";

  private final FakeSource catalog = new FakeSource().node("n1", FIRST, Map.of());
  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private int dnsPort;

  @TempDir Path folder;

  @BeforeEach
  void start() throws IOException {
    var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    UnicastServer server =
        UnicastServer.start(DnsConfig.builder().bind(bind).build(), catalog.serviceCatalog());
    started.push(server);
    dnsPort = server.address().getPort();
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : started) {
      each.close();
    }
  }

  @Test
  void envoy_follows_the_addresses_of_a_service() throws IOException {
    int port = serve(SECOND, serve(FIRST, 0));
    String config =
        """
        static_resources:
          listeners:
          - address: {pipe: {path: %s}}
            filter_chains:
            - filters:
              - name: proxy
                typed_config:
                  "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
                  stat_prefix: web
                  cluster: web
        %s
        """
            .formatted(
                socket(), example("Envoy", "yaml").replace(" 8080}", " " + port + "}").indent(2));
    launch(
        RealProgram.ENVOY, "--disable-hot-restart", "--concurrency", "1", "--config-yaml", config);

    assertProxyFollows(web(FIRST, port), web(SECOND, port));
  }

  @Test
  void nginx_follows_the_addresses_and_ports_of_a_service() throws IOException {
    String config =
        """
        daemon off;
        user daemon; # the default group does not exist on Debian
        pid pid;
        events {}
        http {
          access_log off;
          client_body_temp_path tmp; proxy_temp_path tmp;
          fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
          server { listen unix:%s; location / { proxy_pass http://web; } }
          %s
        }
        error_log stderr;
        """
            .formatted(socket(), example("nginx", "nginx"));
    Path file = Files.writeString(folder.resolve("nginx.conf"), config);
    launch(RealProgram.NGINX, "-e", "stderr", "-p", folder.toString(), "-c", file.toString());

    assertProxyFollows(web(FIRST, serve(FIRST, 0)), web(SECOND, serve(SECOND, 0)));
  }

  @Test
  void grpc_calls_every_instance() throws IOException {
    catalog.instance(web(FIRST, 0)).instance(web(SECOND, 0));
    String script =
        """
        import concurrent.futures, grpc
        port, servers = 0, []
        for ip in "%s", "%s":
            method = grpc.unary_unary_rpc_method_handler(lambda *_, ip=ip: ip.encode())
            service = grpc.method_handlers_generic_handler("Web", {"Address": method})
            servers.append(grpc.server(concurrent.futures.ThreadPoolExecutor(), [service]))
            port = servers[-1].add_insecure_port(f"{ip}:{port}")
            servers[-1].start()
        %s
        seen = set()
        while len(seen) < 2:
            seen.add(channel.unary_unary("/Web/Address")(b"").decode())
        print("called", *sorted(seen))
        """
            .formatted(
                FIRST, SECOND, example("gRPC", "python").replace("8080\"", "\" + str(port)"));

    assertThat(python(script)).contains("called " + FIRST + " " + SECOND);
  }

  /** With its default of one lookup in 30 s, grpc-go would need 90 s to follow. */
  @Test
  @Timeout(60)
  void grpc_go_follows_a_rolling_deployment_without_a_failed_call() throws IOException {
    assertThat(Repository.ROOT.resolve("tests/peers/grpc-go/main.go"))
        .content()
        .containsIgnoringWhitespaces(example("gRPC", "go"));
    int port = Ports.free();
    ChildProcess server = grpcGo("serve", FIRST + ":" + port).awaitOutput("listening");
    InstanceBuilder instance = web(FIRST, port);
    catalog.instance(instance);
    ChildProcess client =
        grpcGo("call", "dns://127.0.0.1:%d/web.service.consul:%d".formatted(dnsPort, port));
    client.awaitOutput("called " + FIRST);

    for (String address : List.of(SECOND, "127.0.0.4", "127.0.0.5")) {
      ChildProcess next = grpcGo("serve", address + ":" + port).awaitOutput("listening");
      catalog.instance(web(address, port));
      client.awaitOutput("called " + address);
      catalog.remove(instance.build());
      server.terminate();
      assertThat(server.awaitExit()).isZero();
      server = next;
      instance = web(address, port);
    }

    assertThat(client.output()).doesNotContain("failed");
  }

  @Test
  void mongodb_driver_connects_to_every_instance_if_the_name_has_the_datacenter()
      throws IOException {
    // Override Python's resolvers to simulate a forwarder configured in /etc/resolv.conf.
    String resolver =
        """
        import dns.resolver, pymongo
        resolver = dns.resolver.default_resolver = dns.resolver.Resolver(configure=False)
        resolver.port, resolver.nameservers = %d, ["127.0.0.1"]
        dns.resolver.override_system_resolver()
        """
            .formatted(dnsPort);
    String script = resolver + example("MongoDB", "python") + "client.server_info()";
    try (var first = new ServerSocket(0, 0, InetAddress.getByName(FIRST));
        var second = new ServerSocket(0, 0, InetAddress.getByName(SECOND))) {
      catalog.instance(web(FIRST, first.getLocalPort()).service("orders-db").address(""));
      catalog.instance(web(SECOND, second.getLocalPort()).service("orders-db"));
      launch(RealProgram.PYTHON_CLIENTS, "-c", script);

      for (ServerSocket instance : List.of(first, second)) {
        instance.setSoTimeout(60_000);
        try (Socket driver = instance.accept()) {
          assertThat(driver.getInputStream().read()).as("a TLS handshake").isEqualTo(22);
        }
      }
    }
    assertThat(python(script.replace(".dc1", ""))).contains("Invalid SRV host");
  }

  private void assertProxyFollows(InstanceBuilder first, InstanceBuilder second) {
    catalog.instance(first);
    awaitResponsesFrom(FIRST);
    catalog.instance(second);
    awaitResponsesFrom(FIRST, SECOND);
    catalog.remove(first.build());
    awaitResponsesFrom(SECOND);
  }

  private void awaitResponsesFrom(String... addresses) {
    String curl = RealProgram.CURL.path().toString();
    var requests = List.of(curl, "-s", "--http1.0", "--unix-socket", socket(), "http://web/[1-4]");
    await()
        .untilAsserted(
            () ->
                assertThat(Output.of(requests).lines())
                    .as("%s", Files.readString(folder.resolve("log")))
                    .containsOnly(addresses));
  }

  private String example(String heading, String language) {
    return MarkdownPage.read("docs/guide/dns.md")
        .block(heading, language)
        .replace("8600", Integer.toString(dnsPort));
  }

  private static InstanceBuilder web(String address, int port) {
    return InstanceBuilder.of("web").id(address).node("n1").address(address).port(port);
  }

  /** Starts a web server that responds with its own address. Returns the bound port. */
  private int serve(String address, int port) throws IOException {
    HttpServer web = HttpServer.create(new InetSocketAddress(address, port), 0);
    ResolverClients.serve(web, "/", address + "\n");
    web.start();
    started.push(() -> web.stop(0));
    return web.getAddress().getPort();
  }

  private String socket() {
    return folder.resolve("proxy").toString();
  }

  private void launch(RealProgram program, String... arguments) throws IOException {
    var builder = new ProcessBuilder(arguments).redirectErrorStream(true);
    builder.command().add(0, program.path().toString());
    Process process = builder.redirectOutput(folder.resolve("log").toFile()).start();
    started.push(
        () -> {
          // Terminate gracefully so that nginx shuts down its worker process.
          process.destroy();
          process.waitFor();
        });
  }

  private ChildProcess grpcGo(String role, String address) throws IOException {
    var command = new ProcessBuilder(RealProgram.GRPC_GO.path().toString(), role, address);
    ChildProcess process = ChildProcess.start(command, Files.createTempFile(folder, role, ".log"));
    started.push(process::kill);
    return process;
  }

  private static String python(String script) throws IOException {
    return Output.of(List.of(RealProgram.PYTHON_CLIENTS.path().toString(), "-c", script));
  }
}
