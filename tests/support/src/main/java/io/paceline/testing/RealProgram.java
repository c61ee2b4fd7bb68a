package io.paceline.testing;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An external program used by tests. Its location is taken from an environment variable if set, and
 * otherwise from the {@code .ci/install-peers} install directory. Some programs are pinned because
 * tests rely on version-specific features; the PATH is searched only for unpinned programs.
 *
 * <p>A test that uses a program fails if the program is missing or the test is not annotated with
 * {@link Interop}.
 */
public enum RealProgram {
  // RealProgramTest compares these versions with .ci/install-peers.
  SERF("serf", "0.11.0", "SERF_BIN"),
  SERF_OLD("serf", "0.9.4", "SERF_OLD_BIN"),
  CONSUL("consul", "1.14.11", "CONSUL_BIN"),
  /** Nomad, pinned to an open-source version. Versions 1.7 and later are not open source. */
  NOMAD("nomad", "1.6.3", "NOMAD_BIN"),
  TRAEFIK("traefik", "3.7.1", "TRAEFIK_BIN"),
  /** A plain memberlist member, without Serf. The program is in {@code tests/peers}. */
  MEMBERLIST("memberlist", "0.7.0", "MEMBERLIST_BIN"),
  DIG("dig", "any", "DIG_BIN"),
  DNSMASQ("dnsmasq", "any", "DNSMASQ_BIN"),
  UNBOUND("unbound", "any", "UNBOUND_BIN"),
  NAMED("named", "any", "NAMED_BIN"),
  COREDNS("coredns", "1.15.0", "COREDNS_BIN"),
  HOST("host", "any", "HOST_BIN"),
  HAPROXY("haproxy", "any", "HAPROXY_BIN"),
  ENVOY("envoy", "1.40.0", "ENVOY_BIN"),
  NGINX("nginx", "1.31.1", "NGINX_BIN"),
  /** A Python interpreter with grpcio, pymongo and dnspython. */
  PYTHON_CLIENTS("python-clients", "2", "PYTHON_CLIENTS_BIN"),
  /** A gRPC client and server in Go. The program is in {@code tests/peers}. */
  GRPC_GO("grpc-go", "1.86.0", "GRPC_GO_BIN"),
  GO("go", "any", "GO_BIN"),
  PROMTOOL("promtool", "any", "PROMTOOL_BIN"),
  /** Prometheus from conda-forge. The Debian build lacks Consul discovery. */
  PROMETHEUS("prometheus", "2.34.0", "PROMETHEUS_BIN"),
  OPENSSL("openssl", "any", "OPENSSL_BIN"),
  BASH("bash", "any", "BASH_BIN"),
  CURL("curl", "any", "CURL_BIN"),
  CHROMIUM("chromium", "any", "CHROMIUM_BIN"),
  CHROMEDRIVER("chromedriver", "any", "CHROMEDRIVER_BIN"),
  UNSHARE("unshare", "any", "UNSHARE_BIN"),
  IP("ip", "any", "IP_BIN"),
  SS("ss", "any", "SS_BIN"),
  STRACE("strace", "any", "STRACE_BIN"),
  IPTABLES("iptables", "any", "IPTABLES_BIN"),
  VDE_SWITCH("vde_switch", "any", "VDE_SWITCH_BIN"),
  WIREFILTER("wirefilter", "any", "WIREFILTER_BIN"),
  AVAHI("avahi-daemon", "any", "AVAHI_BIN"),
  AVAHI_BROWSE("avahi-browse", "any", "AVAHI_BROWSE_BIN"),
  DBUS("dbus-daemon", "any", "DBUS_BIN"),
  /** The systemd resolver, which tests use through {@link SystemdResolved}. */
  SYSTEMD_RESOLVED("systemd-resolved", "any", "SYSTEMD_RESOLVED_BIN"),
  /** The Docker daemon, which tests use through {@link DockerEngine}. */
  DOCKERD("dockerd", "any", "DOCKERD_BIN"),
  /** A tar file with the root file system of a JDK base image. */
  JDK_ROOT("jdk-root", "25.3", "JDK_ROOT"),
  /** The tool that strips symbols to make the launcher smaller. */
  STRIP("strip", "any", "STRIP_BIN"),
  KUBERNETES_VALIDATE("kubernetes-validate", "1.37.0", "KUBERNETES_VALIDATE_BIN"),
  HELM("helm", "4.2.0", "HELM_BIN"),
  GPG("gpg", "any", "GPG_BIN"),
  DPKG_SHLIBDEPS("dpkg-shlibdeps", "any", "DPKG_SHLIBDEPS_BIN"),
  /** A directory whose {@code bin} contains the Kubernetes binaries and etcd. */
  KUBERNETES("kubernetes", "1.34.3", "KUBERNETES_DIR"),
  SYSTEMD_ANALYZE("systemd-analyze", "any", "SYSTEMD_ANALYZE_BIN");

  final String command;
  final String version;
  private final String variable;

  RealProgram(String command, String version, String variable) {
    this.command = command;
    this.version = version;
    this.variable = variable;
  }

  /** Returns the program's path, or fails the calling test if the program is missing. */
  public Path path() {
    if (!Suite.INTEROP.isRunning() && !Suite.EXTENDED.isRunning()) {
      throw new AssertionError("a test that runs " + command + " needs @Interop");
    }
    String named = System.getenv(variable);
    String problem =
        named != null
            ? "%s=%s is not a program".formatted(variable, named)
            : "%s %s is not installed: run .ci/install-peers, or set %s"
                .formatted(command, version, variable);
    return find().orElseThrow(() -> new AssertionError(problem));
  }

  /**
   * Locates the program. If its environment variable is set, only that path is tried, so that a
   * wrong setting can't silently select a different binary.
   */
  private Optional<Path> find() {
    String named = System.getenv(variable);
    List<Path> places = named != null ? List.of(Path.of(named)) : candidates();
    return places.stream().filter(Files::isExecutable).findFirst();
  }

  private List<Path> candidates() {
    List<Path> found = new ArrayList<>();
    found.add(cache().resolve(Path.of("paceline", command + "-" + version, command)));
    if (!version.equals("any")) {
      return found;
    }
    String path = System.getenv().getOrDefault("PATH", "");
    for (String folder : path.split(Pattern.quote(File.pathSeparator))) {
      found.add(Path.of(folder, command));
    }
    // Debian installs daemons here, but the directory isn't on every user's PATH.
    found.add(Path.of("/usr/sbin", command));
    return found;
  }

  private static Path cache() {
    String named = System.getenv("XDG_CACHE_HOME");
    return named != null ? Path.of(named) : Path.of(System.getProperty("user.home"), ".cache");
  }
}
