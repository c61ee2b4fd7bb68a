package io.paceline.sidecar.cli;

import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParseResult;

/** The help on an agent's options, by section: the common ones, or all with {@code --help-all}. */
final class AgentHelp {
  private static final String ALL = "--help-all";
  private static final int FLAG_COLUMNS = 31;

  private AgentHelp() {}

  static void addTo(CommandSpec spec) {
    spec.addOption(OptionSpec.builder("-h", "--help", ALL).usageHelp(true).build());
    spec.usageMessage()
        .abbreviateSynopsis(true)
        .footer(
            "",
            "--data-dir is PACELINE_DATA_DIR in the environment and data-dir in the file of",
            "--config, and so on. Flags override the environment, which overrides the file.")
        .sectionMap()
        .put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, AgentHelp::options);
  }

  private static String options(Help help) {
    ParseResult parsed = help.commandSpec().commandLine().getParseResult();
    boolean all = parsed != null && parsed.originalArgs().contains(ALL);
    StringBuilder text = new StringBuilder();
    for (AgentOption.Section section : AgentOption.Section.values()) {
      text.append(help.createHeading("%n@|bold %s:|@%n", section.title()));
      text.append(table(help, section, all));
    }
    return all ? text.toString() : "%s%n%s lists all options.%n".formatted(text, ALL);
  }

  private static TextTable table(Help help, AgentOption.Section section, boolean all) {
    int width = help.commandSpec().usageMessage().width();
    TextTable table =
        TextTable.forColumns(
            help.colorScheme(),
            new Column(FLAG_COLUMNS, 2, Overflow.SPAN),
            new Column(width - FLAG_COLUMNS, 1, Overflow.WRAP));
    table.indentWrappedLines = 0;
    for (AgentOption option : AgentOption.values()) {
      if (option.section() == section && (all || option.isCommon())) {
        table.addRowValues(
            help.colorScheme().optionText(option.flag()).concat(" " + option.parameter()),
            help.colorScheme().text(option.description()));
      }
    }
    return table;
  }
}
