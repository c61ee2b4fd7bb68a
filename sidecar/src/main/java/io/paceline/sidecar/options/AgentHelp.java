package io.paceline.sidecar.options;

import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.Settings;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.ParseResult;

/**
 * Prints the agent's options, grouped by section. The short help lists the common options, and the
 * full help describes all options in detail.
 */
final class AgentHelp {
  static final String HELP_ALL = "--help-all";

  private static final int FLAG_COLUMNS = 31;

  private AgentHelp() {}

  static String render(Help help) {
    ParseResult parsed = help.commandSpec().commandLine().getParseResult();
    boolean all = parsed != null && parsed.originalArgs().contains(HELP_ALL);
    Set<Setting<?>> common = common();
    StringBuilder text = new StringBuilder();
    for (String section : AgentSettings.SECTIONS) {
      List<Setting<?>> listed =
          AgentSettings.all().stream()
              .filter(one -> one.section().equals(section) && (all || common.contains(one)))
              .toList();
      if (!listed.isEmpty()) {
        text.append(help.createHeading("%n@|bold %s:|@%n", section));
        text.append(table(help, listed, all));
      }
    }
    return all
        ? text.toString()
        : "%s%n%s lists all options, with more details.%n".formatted(text, HELP_ALL);
  }

  private static Set<Setting<?>> common() {
    return Set.of(
        Settings.NODE,
        Settings.BIND,
        Settings.JOIN,
        Settings.DC,
        Settings.DATA_DIR,
        Settings.KEY_FILE,
        Settings.DNS,
        Settings.CONSUL,
        AgentSettings.HTTP,
        AgentSettings.HTTP_TOKENS,
        AgentSettings.KUBERNETES_NODE,
        AgentSettings.CONFIG,
        AgentSettings.SERVICE_DIR,
        AgentSettings.LOG_LEVEL);
  }

  private static TextTable table(Help help, List<Setting<?>> settings, boolean withDetails) {
    int width = help.commandSpec().usageMessage().width();
    TextTable table =
        TextTable.forColumns(
            help.colorScheme(),
            new Column(FLAG_COLUMNS, 2, Overflow.SPAN),
            new Column(width - FLAG_COLUMNS, 1, Overflow.WRAP));
    table.indentWrappedLines = 0;
    for (Setting<?> setting : settings) {
      String more = setting.type().separator().isEmpty() ? "" : "[,...]";
      String byDefault = AgentSettings.defaultText(setting);
      String suffix = byDefault.isEmpty() ? "" : " (default: " + byDefault + ")";
      table.addRowValues(
          help.colorScheme().optionText(setting.flag()).concat(" " + setting.type().label() + more),
          help.colorScheme().text(setting.help().get(0) + suffix));
      if (withDetails) {
        setting.help().stream().skip(1).forEach(details -> table.addRowValues("", details));
      }
    }
    return table;
  }
}
