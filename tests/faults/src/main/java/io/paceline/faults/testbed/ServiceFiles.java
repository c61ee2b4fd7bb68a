package io.paceline.faults.testbed;

import io.paceline.faults.history.Notice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/** Registers instances through the files in an agent's {@code --service-dir}. */
record ServiceFiles(Path folder) implements Registrar {
  static ServiceFiles of(Machine machine, Path directory) throws IOException {
    return new ServiceFiles(Files.createDirectories(directory.resolve(machine.name() + ".d")));
  }

  @Override
  public void register(Deployment deployment) throws IOException {
    String json = LocalHttp.JSON.toJson(Map.of("service", AgentDaemon.definition(deployment)));
    Path draft = Files.writeString(folder.resolve("draft"), json);
    Files.move(draft, file(deployment), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void deregister(Deployment deployment) throws IOException {
    Files.deleteIfExists(file(deployment));
  }

  /**
   * Allows two seconds, because the agent scans the directory at startup and then at that interval.
   */
  @Override
  public Notice notice() {
    return Notice.byProbe(2_000);
  }

  private Path file(Deployment deployment) {
    return folder.resolve(deployment.id() + ".json");
  }
}
