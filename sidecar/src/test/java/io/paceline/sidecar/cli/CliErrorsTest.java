package io.paceline.sidecar.cli;

import static io.paceline.sidecar.cli.Agents.run;
import static io.paceline.sidecar.cli.CliErrors.agentArguments;
import static io.paceline.sidecar.cli.CliErrors.assertFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.paceline.common.internal.net.HostAddress;
import io.paceline.sidecar.agent.Agent;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import io.paceline.testing.Secrets;
import io.paceline.testing.Unresolvable;
import io.paceline.testing.agent.InProcessCommand;
import io.paceline.testing.agent.PacelineJar.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that each failure prints a one-line explanation and exits with the documented code. */
class CliErrorsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"--bind, gossip", "--dns, DNS", "--http, HTTP"})
  void a_port_in_use_exits_with_3_before_a_seed_is_contacted(String option, String protocol)
      throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocketChannel seed = ServerSocketChannel.open()) {
      seed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
          .configureBlocking(false);
      String address = "127.0.0.1:" + taken.getLocalPort();
      List<String> words = agentArguments(option, address);
      words.addAll(List.of("--join", "127.0.0.1:" + seed.socket().getLocalPort()));
      Result result = InProcessCommand.start(words).finish();
      assertFailure(result, 3, "could not listen for " + protocol + " on " + address);
      assertThat(result.err()).contains("the port is in use", "another port with " + option);
      assertThat(seed.accept()).as("a connection to the seed").isNull();
    }
  }

  @Test
  void a_non_local_bind_address_exits_with_3() {
    assertFailure(agent("--dns", "192.0.2.1:0"), 3, "192.0.2.1:0 (TCP): this host does not have");
  }

  @Test
  void a_block_that_misses_the_hosts_addresses_exits_with_3() throws IOException {
    assumeTrue(HostAddress.among(any -> true).isRoutable(), "without a network, the agent waits");
    assertFailure(agent("--http", "240.0.0.0/4"), 3, "--http: \"240.0.0.0/4\" is not an address");
    assertFailure(agent("--bind", "240.0.0.0/4"), 3, "--bind: \"240.0.0.0/4\" is not an address");
  }

  @Test
  void an_invalid_key_file_exits_with_4_without_printing_the_key() throws IOException {
    Path shortKey = Secrets.write(directory.resolve("key"), "[\"c2VjcmV0\"]");
    Result result = agent("--key-file", shortKey.toString());
    assertFailure(result, 4, "has 6 bytes");
    assertThat(result.err()).doesNotContain("c2VjcmV0");
    assertFailure(agent("--key-file", directory + "/none"), 4, "does not exist");
  }

  @Interop
  @Test
  void a_world_writable_key_file_exits_with_4() throws IOException {
    Path open = Files.writeString(directory.resolve("key"), "[\"cg8StVXbQJ0gPvMd9o7yrg==\"]");
    Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-rw-rw-"));
    assertFailure(agent("--key-file", open.toString()), 4, "chmod 600");
  }

  @Test
  void a_usage_error_exits_with_2() {
    assertFailure(agent("--tag", "big=" + "x".repeat(600)), 2, "512 bytes");
    assertFailure(agent("--zork", "1"), 2, "--zork");
    assertFailure(agent("--bind", "127.0.0.1:x"), 2, "--bind: address \"127.0.0.1:x\" cannot");
    assertFailure(InProcessCommand.run("zork"), 2, "zork");
    assertThat(InProcessCommand.run().out()).startsWith("Usage: paceline");
  }

  @Test
  @Promise("T1")
  void an_unprotected_listener_beyond_loopback_exits_with_7() {
    assertFailure(agent("--bind", "0.0.0.0:0"), 7, "--allow-unencrypted");
    assertFailure(agent("--http", "0.0.0.0:0"), 7, "--http-tokens");
    assertFailure(agent("--allow", "10.0.0.0/8"), 2, "own allow-list");
  }

  @Test
  void a_command_exits_with_5_if_the_agents_host_does_not_resolve() {
    assertFailure(InProcessCommand.run("members", "--http-addr", Unresolvable.HOST), 5, "resolve");
  }

  @ParameterizedTest
  @CsvSource({"404, no such path", "200, <html>"})
  void a_command_exits_with_5_if_the_server_is_not_an_agent(int status, String body)
      throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(status, 0);
          exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    server.start();
    try {
      String address = "127.0.0.1:" + server.getAddress().getPort();
      assertFailure(
          InProcessCommand.run("members", "--http-addr", address), 5, "not a Paceline agent");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void a_failed_join_exits_with_6_and_prints_the_cause() throws IOException {
    Path key = Secrets.write(directory.resolve("key"), "[\"cg8StVXbQJ0gPvMd9o7yrg==\"]");
    try (Agent agent = Agents.start("a", "");
        Agent other = Agents.start("b", "--key-file " + key)) {
      assertFailure(run(agent, "join 127.0.0.1:1"), 6, "127.0.0.1:1: connection refused");
      assertFailure(run(agent, "join " + Unresolvable.HOST + ":1"), 6, "could not resolve");
      assertFailure(run(agent, "join " + Agents.gossip(other)), 6, "key");
    }
  }

  @Test
  void an_unusable_data_directory_exits_with_8() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "not a directory");
    assertFailure(agent("--data-dir", file.toString()), 8, "file");
  }

  @Test
  void a_rejected_request_exits_with_6_and_prints_the_reason() throws IOException {
    try (Agent agent = Agents.start("a", "")) {
      assertFailure(run(agent, "deregister none"), 6, "Unknown service ID \"none\"");
      assertFailure(run(agent, "register --name x --port 99999"), 6, "port (99999)");
      assertFailure(
          run(agent, "register --name x --port 1 --meta paceline-origin=mdns"), 6, "is reserved");
    }
  }

  /** Runs an agent on free ports, with one invalid option. */
  private static Result agent(String option, String value) {
    return InProcessCommand.start(agentArguments(option, value)).finish();
  }
}
