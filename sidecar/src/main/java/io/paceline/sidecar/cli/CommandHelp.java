package io.paceline.sidecar.cli;

import io.paceline.sidecar.options.HelpText;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Prints the help of a command: first its own arguments, and then one line for each option that
 * locates the agent.
 */
final class CommandHelp {
  private CommandHelp() {}

  static void addTo(CommandSpec command) {
    Map<String, IHelpSectionRenderer> sections = command.usageMessage().sectionMap();
    sections.remove(UsageMessageSpec.SECTION_KEY_PARAMETER_LIST);
    sections.remove(UsageMessageSpec.SECTION_KEY_OPTION_LIST);
    sections.put(UsageMessageSpec.SECTION_KEY_DESCRIPTION, CommandHelp::render);
  }

  private static String render(Help help) {
    CommandSpec command = help.commandSpec();
    HelpText text = new HelpText(help);
    List.of(command.usageMessage().description()).forEach(text::paragraph);

    List<OptionSpec> connection =
        command.options().stream().filter(CommandHelp::locatesAgent).toList();
    List<OptionSpec> commandOptions =
        command.options().stream()
            .filter(option -> !option.usageHelp() && !option.versionHelp() && !locatesAgent(option))
            .toList();
    section(text, "Arguments", command.positionalParameters());
    section(text, "Options", commandOptions);
    section(text, "Connection", connection);
    return text.toString();
  }

  private static boolean locatesAgent(OptionSpec option) {
    return option.longestName().startsWith("--http-");
  }

  private static void section(HelpText text, String title, List<? extends ArgSpec> arguments) {
    if (!arguments.isEmpty()) {
      text.heading(title);
    }
    for (ArgSpec argument : arguments) {
      String summary = argument.description()[0];
      if (argument instanceof OptionSpec option) {
        String label = option.arity().max() == 0 ? "" : option.paramLabel();
        text.row(option.longestName(), label, summary + (option.required() ? " (required)" : ""));
      } else {
        text.row(argument.paramLabel(), "", summary);
      }
    }
  }
}
