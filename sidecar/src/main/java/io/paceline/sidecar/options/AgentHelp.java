package io.paceline.sidecar.options;

import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.Settings;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Help;
import picocli.CommandLine.ParseResult;

/**
 * Prints the agent's options, grouped by section. The short help lists the common options, and the
 * full help describes all options in detail.
 */
final class AgentHelp {
  static final String HELP_ALL = "--help-all";

  private AgentHelp() {}

  static String render(Help help) {
    ParseResult parsed = help.commandSpec().commandLine().getParseResult();
    boolean all = parsed != null && parsed.originalArgs().contains(HELP_ALL);
    Set<Setting<?>> common = common();
    HelpText text = new HelpText(help);
    for (String section : AgentSettings.SECTIONS) {
      List<Setting<?>> listed =
          AgentSettings.all().stream()
              .filter(
                  setting -> setting.section().equals(section) && (all || common.contains(setting)))
              .toList();
      if (!listed.isEmpty()) {
        text.heading(section);
        listed.forEach(setting -> describe(text, setting, all));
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
        Settings.ADVERTISE,
        Settings.JOIN,
        Settings.TAG,
        Settings.DC,
        Settings.DATA_DIR,
        Settings.KEY_FILE,
        Settings.DNS,
        Settings.MDNS,
        Settings.MDNS_PUBLISH,
        Settings.CONSUL,
        AgentSettings.HTTP,
        AgentSettings.HTTP_TOKENS,
        AgentSettings.CONFIG,
        AgentSettings.SERVICE_DIR,
        AgentSettings.LOG_LEVEL);
  }

  private static void describe(HelpText text, Setting<?> setting, boolean withDetails) {
    String more = setting.type().separator().isEmpty() ? "" : "[,...]";
    String byDefault = AgentSettings.defaultText(setting);
    String suffix = byDefault.isEmpty() ? "" : " (default: " + byDefault + ")";
    text.row(setting.flag(), setting.type().label() + more, setting.help().getFirst() + suffix);
    if (withDetails) {
      setting.help().stream().skip(1).forEach(text::details);
    }
  }
}
