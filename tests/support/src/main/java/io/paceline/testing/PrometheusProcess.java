package io.paceline.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A real Prometheus server on a free loopback port. */
public final class PrometheusProcess implements AutoCloseable {
  private final Process process;
  private final String address;

  private PrometheusProcess(Process process, String address) {
    this.process = process;
    this.address = address;
  }

  /**
   * Starts Prometheus, without waiting for it to listen.
   *
   * @param directory holds its data and its log
   * @param config the contents of {@code prometheus.yml}
   */
  public static PrometheusProcess start(Path directory, String config) throws IOException {
    Path file = Files.writeString(directory.resolve("prometheus.yml"), config);
    String address = "127.0.0.1:" + Ports.free();
    Process process =
        new ProcessBuilder(
                RealProgram.PROMETHEUS.path().toString(),
                "--config.file=" + file,
                "--storage.tsdb.path=" + directory.resolve("tsdb"),
                "--web.listen-address=" + address)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("prometheus.log").toFile())
            .start();
    return new PrometheusProcess(process, address);
  }

  /** Returns the response of its HTTP API, such as {@code /api/v1/targets}. */
  public String get(String path) throws IOException {
    return Http.get("http://" + address + path);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
