package io.paceline.system.kubernetes;

import static org.awaitility.Awaitility.await;

import io.paceline.testing.RealProgram;
import io.paceline.testing.Repository;
import io.paceline.testing.agent.PacelineJar;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionFactory;

/**
 * A Kubernetes cluster managed by the {@code cluster} script, with nodes n1 to n3 and one external
 * machine. Commands run on the external machine, in a working directory that links to the project's
 * {@code deploy} directory. Thread-safe.
 */
final class LocalKubernetes implements AutoCloseable {
  static final List<String> NODES = List.of("n1", "n2", "n3");

  /** The cluster's IP family: ipv4, ipv6 or dual. */
  static final String FAMILY = System.getProperty("kubernetes.family", "ipv4");

  static final String UPGRADE =
      "helm upgrade paceline deploy/helm/paceline -n paceline --reset-then-reuse-values";

  private static final String IMAGE = "registry.example.com/paceline:0.1.0";

  private final boolean ipv6;
  private final Path folder;
  private final Map<String, String> environment = new HashMap<>();

  LocalKubernetes(String family, Path temporary) throws IOException {
    ipv6 = family.equals("ipv6");
    folder = temporary;
    Files.createSymbolicLink(folder.resolve("deploy"), Repository.ROOT.resolve("deploy"));
    Path jar = PacelineJar.path();
    Path command = Files.createDirectory(folder.resolve("bin")).resolve("paceline");
    Files.writeString(
        command,
        "#!/bin/sh\nexec '%s' -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -jar '%s' \"$@\"\n"
            .formatted(PacelineJar.JAVA, jar));
    Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwx------"));

    environment.put("PATH", command.getParent() + ":" + System.getenv("PATH"));
    environment.put("KUBE_NAME", System.getenv().getOrDefault("KUBE_NAME", "test"));
    environment.put("KUBE_FAMILY", family);
    environment.put("KUBERNETES_DIR", RealProgram.KUBERNETES.path().toString());
    environment.put("HELM_BIN", RealProgram.HELM.path().toString());
    environment.put("JDK_ROOT", RealProgram.JDK_ROOT.path().toString());
    // The tutorial and how-to guide define these variables in their opening sections.
    environment.put("IMAGE", IMAGE);
    environment.put("DNS_ADDRESS", ipv6 ? "fd96::53" : "10.96.0.53");
    environment.put("POD_NETWORK", ipv6 ? "fd44::/16" : "10.244.0.0/16");
    environment.put("OWN_ADDRESS", ipv6 ? "fd77::1" : "198.19.0.1");
  }

  static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(500));
  }

  /**
   * Starts the cluster and loads the image, first tearing down any cluster left behind by a killed
   * test.
   */
  void start() {
    run("down");
    run("up");
    run("image", IMAGE);
  }

  /** Returns whether a pod's primary address is IPv6. */
  boolean isIpv6() {
    return ipv6;
  }

  /** Returns the directory that a node mounts as {@code /var/lib}. */
  Path varLib(String node) {
    return Path.of(shell("echo $KUBE_STATE"), node, "lib");
  }

  /** Runs a script on the external machine and returns its output. Every command must succeed. */
  String shell(String script) {
    return run("outside", "bash", "-euo", "pipefail", "-c", script);
  }

  /** Runs the {@code cluster} script and returns its output. */
  String run(String... arguments) {
    return PacelineJar.succeed(command(arguments)).strip();
  }

  /** Follows the output of a long-running {@code cluster} command. */
  TimedOutput follow(String... arguments) {
    try {
      return new TimedOutput(command(arguments).redirectErrorStream(true).start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Watches the selected objects with {@code kubectl get}. The output has one line per object,
   * followed by one line per change.
   */
  TimedOutput watch(String selection, String jsonPath) {
    String get = "exec kubectl get %s --watch -o jsonpath='%s{\"\\n\"}'";
    return follow("outside", "bash", "-c", get.formatted(selection, jsonPath));
  }

  private ProcessBuilder command(String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.add(0, Repository.ROOT.resolve("tests/system/kubernetes/cluster").toString());
    ProcessBuilder command = new ProcessBuilder(words).directory(folder.toFile());
    command.environment().putAll(environment);
    return command;
  }

  @Override
  public void close() throws IOException {
    run("down");
    Files.delete(folder.resolve("deploy"));
  }
}
