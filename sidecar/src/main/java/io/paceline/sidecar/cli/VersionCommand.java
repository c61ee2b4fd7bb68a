package io.paceline.sidecar.cli;

import io.paceline.sidecar.agent.AgentVersion;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "version", description = "Show the Paceline version.")
final class VersionCommand implements Runnable {
  @Option(names = "--json", description = "print JSON instead of text")
  private boolean json;

  @Override
  public void run() {
    String version = AgentVersion.text();
    System.out.println(json ? AgentJson.write(Map.of("Version", version)) : "paceline " + version);
  }
}
