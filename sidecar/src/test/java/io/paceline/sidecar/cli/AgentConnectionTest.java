package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class AgentConnectionTest {
  @Test
  void the_probe_of_consul_http_addr_carries_no_token(@TempDir Path files) throws Exception {
    Path token = Files.writeString(Files.createTempFile(files, "token", ""), "secret");
    List<String> headers = new CopyOnWriteArrayList<>();
    HttpServer other =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    other.createContext(
        "/",
        exchange -> {
          exchange.getRequestHeaders().values().forEach(headers::addAll);
          exchange.sendResponseHeaders(404, -1);
          exchange.close();
        });
    other.start();
    try {
      CommandLine.populateCommand(new AgentConnection(), "--http-token-file=" + token)
          .client(
              Map.of(
                  "CONSUL_HTTP_ADDR",
                  "127.0.0.1:" + other.getAddress().getPort(),
                  "PACELINE_CONFIG",
                  files.resolve("absent").toString()));
    } finally {
      other.stop(0);
    }
    assertThat(headers).isNotEmpty().doesNotContain("secret");
  }
}
