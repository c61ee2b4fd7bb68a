package io.paceline.dns.internal.mdns;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A dual-stack link between two hosts. One runs a Paceline peer and the other runs a real Avahi
 * daemon.
 */
final class AvahiLink implements AutoCloseable {
  static final String PEER = "10.99.0.1";
  static final String PEER_HOST = "paceline-peer.local";

  private static final String AVAHI_CONFIG =
      """
      [server]
      host-name=%s
      use-ipv6=yes
      allow-interfaces=eth0
      [publish]
      publish-aaaa-on-ipv4=no
      """;

  final IsolatedHost peerHost = new IsolatedHost();
  final IsolatedHost avahiHost = new IsolatedHost();
  private @Nullable ChildProcess avahi;
  private @Nullable Process peer;

  AvahiLink() throws IOException {}

  /** Starts Avahi and an {@link MdnsPeer}. */
  void open(Path peerLog) throws IOException {
    open(new ProcessBuilder(IsolatedHost.java(MdnsPeer.class)), peerLog);
  }

  /** Starts Avahi and a peer that answers each {@link #command} with one line. */
  void open(ProcessBuilder program, Path peerLog) throws IOException {
    connect();
    peer = peerHost.start(program.redirectError(peerLog.toFile()));
    avahi = startAvahi(avahiHost, "avahihost");
  }

  /** Connects the two hosts, creating an {@code eth0} interface on each. */
  void connect() throws IOException {
    peerHost.connect(avahiHost, "eth0");
    peerHost.ip("address add " + PEER + "/24 dev eth0");
    peerHost.ip("address add fd99::1/64 dev eth0");
    avahiHost.ip("address add 10.99.0.2/24 dev eth0");
    avahiHost.ip("address add fd99::2/64 dev eth0");
  }

  static ChildProcess startAvahi(IsolatedHost host, String hostName) throws IOException {
    host.startBus();
    String config = host.write("avahi.conf", AVAHI_CONFIG.formatted(hostName));
    String daemon = RealProgram.AVAHI.path().toString();
    return host.start(daemon, "-f", config, "--no-drop-root", "--no-chroot", "--no-rlimits")
        .awaitOutput("Server startup complete");
  }

  /**
   * Restarts Avahi with an empty cache. The old process is killed so that it can't send goodbye
   * packets.
   */
  ChildProcess restartAvahi(String hostName) throws IOException {
    requireNonNull(avahi).kill();
    avahi = startAvahi(avahiHost, hostName);
    return avahi;
  }

  Process peer() {
    return requireNonNull(peer);
  }

  /** Sends a command to the peer and returns its response. */
  String command(String... words) throws IOException {
    peer().outputWriter(StandardCharsets.UTF_8).append(String.join("\t", words) + "\n").flush();
    return requireNonNull(peer().inputReader(StandardCharsets.UTF_8).readLine(), "the peer ended");
  }

  /** Returns the command line for an Avahi client tool. */
  static String[] avahi(String client, String... arguments) {
    Path program = RealProgram.AVAHI_BROWSE.path().resolveSibling("avahi-" + client);
    return Stream.concat(Stream.of(program.toString()), Stream.of(arguments))
        .toArray(String[]::new);
  }

  /** Runs a {@link LinkFlood}, and returns whether the peer kept responding. */
  boolean survives(String flood, int count, long seed) throws IOException {
    String output = avahiHost.run(IsolatedHost.java(LinkFlood.class, flood, "" + count, "" + seed));
    assertThat(output).containsAnyOf("alive\n", "dead\n");
    return output.contains("alive\n");
  }

  @Override
  public void close() {
    peerHost.close();
    avahiHost.close();
  }
}
