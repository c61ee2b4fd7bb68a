package io.paceline.consul;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real HAProxy in front of Consul servers. */
record Haproxy(String url, Process process) implements AutoCloseable {
  /** Starts the proxy with additional lines for its {@code listen} section. */
  static Haproxy start(Path folder, List<ConsulProcess> servers, String... settings)
      throws IOException {
    String address;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getAllByName("127.0.0.2")[0])) {
      address = "127.0.0.2:" + free.getLocalPort();
    }
    List<String> lines =
        new ArrayList<>(
            List.of(
                "global",
                "maxconn 2000",
                "listen consul",
                "timeout connect 5s",
                "timeout client 11m",
                "timeout server 11m",
                "bind " + address));
    lines.addAll(List.of(settings));
    for (int i = 0; i < servers.size(); i++) {
      lines.add("server s" + i + " " + servers.get(i).http());
    }
    Path config = Files.write(folder.resolve("haproxy.cfg"), lines);
    Process process =
        new ProcessBuilder(RealProgram.HAPROXY.path().toString(), "-db", "-f", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("haproxy.log").toFile())
            .start();
    return new Haproxy("http://" + address, process);
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
