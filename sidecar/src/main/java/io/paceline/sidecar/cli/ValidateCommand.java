package io.paceline.sidecar.cli;

import io.paceline.internal.settings.Settings;
import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.options.AgentOptions;
import io.paceline.sidecar.options.OptionSources;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Validates agent options without starting an agent, and prints the effective configuration along
 * with the source of each value. Secrets are never printed.
 */
@Command(
    name = "validate",
    description = {
      "Check an agent's options without starting the agent.",
      "The command takes the same options as 'paceline agent', and prints each option that you"
          + " set, along with the source of its value."
    })
final class ValidateCommand implements Callable<Integer> {
  @Mixin private final AgentOptions options = new AgentOptions();
  @Spec private CommandSpec spec = CommandSpec.create(); // injected by picocli

  @Override
  public Integer call() throws IOException {
    OptionSources sources = options.read(System.getenv());
    options.configureLog();
    Agent.check(options);
    PrintWriter out = spec.commandLine().getOut();
    out.print(sources.yaml(options.get(Settings.NODE).orElseThrow()));
    out.print("# The configuration is valid.\n");
    out.flush();
    return ExitCode.OK.status();
  }
}
