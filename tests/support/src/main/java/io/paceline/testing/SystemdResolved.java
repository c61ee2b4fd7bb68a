package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * Runs the real systemd-resolved as the resolver of an {@link IsolatedHost}, with its stub at
 * 127.0.0.53. The daemon exits when the host is closed.
 */
public final class SystemdResolved {
  /**
   * The contents of the host's {@code /etc/passwd}. The daemon runs as {@code systemd-resolve}, a
   * user that normally exists only if the daemon's package is installed.
   */
  private static final String USERS =
      "root:x:0:0::/root:/bin/sh\nsystemd-resolve:x:64999:64999::/:/bin/false\n";

  private final IsolatedHost host;

  private SystemdResolved(IsolatedHost host) {
    this.host = host;
  }

  /**
   * Starts the daemon and waits until it responds.
   *
   * @param settings lines to add to the {@code [Resolve]} section of resolved.conf
   */
  public static SystemdResolved start(IsolatedHost host, String settings) throws IOException {
    host.replace("/etc/passwd", USERS);
    // A symlink doesn't need replacing because it already points into the host's private /run.
    if (!Files.isSymbolicLink(Path.of("/etc/resolv.conf"))) {
      host.replace("/etc/resolv.conf", "nameserver 127.0.0.53\n");
    }
    host.write("systemd/resolved.conf.d/test.conf", "[Resolve]\nLLMNR=no\n" + settings + "\n");
    host.startBus();
    ChildProcess daemon =
        host.start(
            "env", "SYSTEMD_LOG_TARGET=console", RealProgram.SYSTEMD_RESOLVED.path().toString());
    SystemdResolved resolved = new SystemdResolved(host);
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () ->
                assertThat(resolved.resolvectl("status"))
                    .as("%s", daemon.output())
                    .contains("Protocols"));
    return resolved;
  }

  /** Runs {@code resolvectl} and returns its output. */
  public String resolvectl(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.add(0, RealProgram.SYSTEMD_RESOLVED.path().resolveSibling("resolvectl").toString());
    return host.run(command.toArray(String[]::new));
  }
}
