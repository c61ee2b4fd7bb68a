package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README's commands as they stand, on two hosts that are namespaces. Needs root. */
@Interop
class ReadmeIT {
  private static final String FIRST_HOST = "10.0.0.1";

  @TempDir Path directory;

  @Test
  void agents_and_a_java_program_find_a_service_of_another_host() throws IOException {
    RealProgram.UNSHARE.path();
    RealProgram.IP.path();
    RealProgram.DIG.path();
    RealProgram.CURL.path();
    try (Shell shell = new Shell(directory, Map.of())) {
      shell.run("ln -s \"$PWD\"/{sidecar,examples} " + directory); // the key file goes there
      Host first = new Host(shell, "first");
      Host second = new Host(shell, "second");
      first.start("ip link add eth0 type veth peer name eth0 netns " + second.pid).awaitExit(0);
      first.connect(FIRST_HOST);
      second.connect("10.0.0.2");

      first.type("paceline keygen").awaitExit(0);
      first.type("# the first host").awaitOutput("first is up");
      second.type("# other hosts").awaitOutput("joined through");
      first.type("--node agent-2").awaitOutput("joined through");
      first.type("paceline register").awaitExit(0);

      assertThat(second.type("EmbedExample FIRST-HOST").awaitExit(0))
          .contains("joined through", "web is at http://" + FIRST_HOST + ":8080");
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> second.type("-p 8600").awaitExit(0).contains("8080 first.node.dc1.consul."));
      assertThat(second.type("+short _web._tcp.service.consul TXT").awaitExit(0))
          .contains("\"path=/cart\"");
      assertThat(second.type("curl ").awaitExit(0)).contains("\"Port\":8080");
    }
  }

  private static String commandWith(String text) throws IOException {
    return Files.readAllLines(Shell.ROOT.resolve("README.md")).stream()
        .filter(line -> line.startsWith("    ") && line.contains(text))
        .findFirst()
        .orElseThrow(() -> new AssertionError("the README has no command with " + text))
        .replace("FIRST-HOST", FIRST_HOST);
  }

  /** A network and a host name, held by a process that waits for input. */
  private final class Host {
    private final Shell shell;
    private final long pid;

    Host(Shell shell, String name) throws IOException {
      Shell.Job holder =
          shell.start(
              "exec unshare --net --uts sh -c 'hostname " + name + " && echo ready && cat'");
      holder.awaitOutput("ready");
      this.shell = shell;
      this.pid = holder.process().pid();
    }

    void connect(String ip) throws IOException {
      start("ip address add " + ip + "/24 dev eth0 && ip link set eth0 up && ip link set lo up")
          .awaitExit(0);
    }

    /** Starts the README's command that contains the text. */
    Shell.Job type(String text) throws IOException {
      return start(commandWith("alias paceline") + "\n" + commandWith(text));
    }

    Shell.Job start(String script) throws IOException {
      return shell.start(
          "cd %s && nsenter --target %d --net --uts bash -O expand_aliases <<'END'\n%s\nEND"
              .formatted(directory, pid, script));
    }
  }
}
