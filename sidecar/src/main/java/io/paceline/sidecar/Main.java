package io.paceline.sidecar;

import io.paceline.sidecar.cli.PacelineCommand;
import java.util.List;

/** The entry point of {@code paceline}: the agent and its command-line client. */
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    System.exit(PacelineCommand.run(List.of(args)));
  }
}
