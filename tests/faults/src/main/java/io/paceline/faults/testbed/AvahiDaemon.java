package io.paceline.faults.testbed;

import io.paceline.faults.history.Notice;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs Avahi to simulate a device that announces its services over multicast DNS. Services are
 * registered by writing files to a directory that Avahi watches.
 */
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

  /**
   * Always returns true. Services can be registered before Avahi is up because it reads the
   * directory at startup.
   */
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
   * Allows 10 seconds: one for the goodbye packet to take effect (RFC 6762 section 10.1) and the
   * rest for the change to be imported.
   */
  @Override
  public Notice notice() {
    return Notice.after(10_000);
  }

  private Path file(Deployment deployment) {
    return services.resolve(deployment.id() + ".service");
  }
}
