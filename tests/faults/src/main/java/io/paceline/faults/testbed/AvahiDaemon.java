package io.paceline.faults.testbed;

import io.paceline.faults.history.Notice;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A device that announces its services by multicast DNS. Avahi watches a folder of definitions. */
final class AvahiDaemon implements Machine.Daemon, Registrar {
  private static final String CONFIG = "[server]\nhost-name=%s\nenable-dbus=no\nuse-ipv6=%s\n";
  private static final String SERVICE =
      "<service-group><name>%s</name><service><type>_%s._tcp</type><port>%d</port></service>"
          + "</service-group>";

  private final Path config;
  private final Path services;

  AvahiDaemon(Machine machine, Path directory) throws IOException {
    String text = CONFIG.formatted(machine.name(), machine.lan().isIpv6() ? "yes" : "no");
    config = Files.writeString(directory.resolve("avahi.conf"), text);
    services = Files.createDirectory(directory.resolve("avahi-services"));
    machine.shell("mount --bind '" + services + "' /etc/avahi/services");
  }

  @Override
  public List<String> command() {
    return List.of(
        RealProgram.AVAHI.path().toString(),
        "--file=" + config,
        "--no-drop-root",
        "--no-chroot",
        "--no-rlimits");
  }

  /** Avahi reads the folder at startup, so there is no need to wait for it. */
  @Override
  public boolean responds() {
    return true;
  }

  @Override
  public void register(Deployment deployment) throws IOException {
    Files.writeString(
        file(deployment),
        SERVICE.formatted(deployment.id(), deployment.service(), deployment.port()));
  }

  @Override
  public void deregister(Deployment deployment) throws IOException {
    Files.deleteIfExists(file(deployment));
  }

  /**
   * Allows one second for a goodbye packet to take effect (RFC 6762 section 10.1), and the
   * remaining time for the import.
   */
  @Override
  public Notice notice() {
    return Notice.after(10_000);
  }

  private Path file(Deployment deployment) {
    return services.resolve(deployment.id() + ".service");
  }
}
