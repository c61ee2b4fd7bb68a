package io.paceline.testing;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.testcontainers.containers.GenericContainer;

/** A container that exposes only the HTTP port. */
final class ContainerHost implements ConsulHost {
  private static final int HTTP = 8500;

  private final GenericContainer<?> container;

  private ContainerHost(GenericContainer<?> container) {
    this.container = container;
  }

  /**
   * Starts a container.
   *
   * @param image the Consul image to pull; if absent, an image is built from the local Consul
   *     binary
   */
  static ContainerHost start(Optional<String> image, String node, List<String> words) {
    GenericContainer<?> container =
        image.isPresent()
            ? new GenericContainer<>(image.get())
            : new GenericContainer<>(DockerEngine.imageOf(RealProgram.CONSUL));
    List<String> command = new ArrayList<>(List.of("agent", "-node=" + node, "-client=0.0.0.0"));
    command.addAll(words);
    if (!words.contains("-dev")) {
      command.addAll(List.of("-data-dir=/tmp/consul", "-bind={{GetInterfaceIP `eth0`}}"));
    }
    container
        .withCommand(command.toArray(String[]::new))
        .withExposedPorts(HTTP)
        // Snapshots need /tmp, which a scratch image lacks.
        .withTmpFs(Map.of("/tmp", "rw"))
        .start();
    return new ContainerHost(container);
  }

  @Override
  public String http() {
    return "127.0.0.1:" + container.getMappedPort(HTTP);
  }

  @Override
  public String gossip() {
    var networks = container.getContainerInfo().getNetworkSettings().getNetworks();
    return requireNonNull(networks.values().iterator().next().getIpAddress());
  }

  @Override
  public boolean isRunning() {
    return container.isRunning();
  }

  @Override
  public String log() {
    return container.getLogs();
  }

  @Override
  public void pause() {
    container.getDockerClient().pauseContainerCmd(container.getContainerId()).exec();
  }

  @Override
  public void resume() {
    container.getDockerClient().unpauseContainerCmd(container.getContainerId()).exec();
  }

  @Override
  public void kill() {
    container.getDockerClient().killContainerCmd(container.getContainerId()).exec();
  }

  @Override
  public void close() {
    container.stop();
  }
}
