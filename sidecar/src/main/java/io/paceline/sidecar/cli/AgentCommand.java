package io.paceline.sidecar.cli;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * A command that takes the options of an agent: {@code agent}, where {@link AgentArguments} leaves
 * the parsing to picocli, and {@code validate}.
 */
final class AgentCommand implements Callable<Integer> {
  /** What the command does with its options. */
  interface Action {
    void run(AgentArguments flags, PrintWriter out) throws CommandFailure;
  }

  private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);
  private final Action action;

  private AgentCommand(Action action) {
    this.action = action;
  }

  static CommandSpec spec() {
    return spec(
        "agent",
        "Run an agent: a member of the cluster that serves DNS and HTTP.",
        (flags, out) -> AgentRun.run(flags, System.out));
  }

  static CommandSpec spec(String name, String description, Action action) {
    CommandSpec spec = new AgentCommand(action).spec.name(name);
    spec.usageMessage().description(description);
    for (AgentOption option : AgentOption.values()) {
      spec.addOption(optionSpec(option));
    }
    AgentHelp.addTo(spec);
    return spec;
  }

  private static OptionSpec optionSpec(AgentOption option) {
    OptionSpec.Builder builder =
        OptionSpec.builder(option.flag()).description(option.description());
    if (!option.takesValue()) {
      return builder.type(boolean.class).build();
    }
    builder.paramLabel(option.parameter()).arity("1");
    return option.isRepeatable()
        ? builder.type(List.class).auxiliaryTypes(String.class).build()
        : builder.type(String.class).build();
  }

  @Override
  public Integer call() throws CommandFailure {
    CommandLine command = spec.commandLine();
    action.run(arguments(command.getParseResult()), command.getOut());
    return CommandLine.ExitCode.OK;
  }

  /** What picocli read, in the form of the plain reader. */
  static AgentArguments arguments(ParseResult parsed) {
    Map<AgentOption, List<String>> values = new EnumMap<>(AgentOption.class);
    for (AgentOption option : AgentOption.values()) {
      if (parsed.hasMatchedOption(option.flag())) {
        List<String> texts = new ArrayList<>(parsed.matchedOption(option.flag()).stringValues());
        values.put(option, option.takesValue() ? texts : List.of(""));
      }
    }
    return new AgentArguments(values);
  }
}
