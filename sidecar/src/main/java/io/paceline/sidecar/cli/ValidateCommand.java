package io.paceline.sidecar.cli;

import io.paceline.sidecar.agent.AgentConfig;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;

/**
 * {@code paceline validate}: takes the options of an agent, checks them as the agent would, and
 * prints the effective configuration with the origin of each value. Secrets are in files, and only
 * their names are shown.
 */
final class ValidateCommand {
  private ValidateCommand() {}

  static CommandSpec spec() {
    return AgentCommand.spec(
        "validate",
        "Check an agent's options and print the effective configuration.",
        ValidateCommand::run);
  }

  private static void run(AgentArguments flags, PrintWriter out) throws CommandFailure {
    Settings settings = Settings.of(flags, System.getenv());
    AgentConfig config = AgentRun.checked(settings.arguments());
    out.print(text(settings, config.node()));
    out.flush();
  }

  /** Formats the options as a configuration file. */
  static String text(Settings settings, String node) {
    StringBuilder text = new StringBuilder();
    text.append("# node: ").append(quoted(node)).append('\n');
    for (AgentOption option : AgentOption.values()) {
      List<String> values = settings.arguments().all(option);
      Settings.Origin origin = settings.origins().get(option);
      if (values.isEmpty() || origin == null || option == AgentOption.CONFIG) {
        continue;
      }
      text.append(option.key()).append(": ").append(value(option, values));
      text.append("  # ").append(origin.name().toLowerCase(Locale.ROOT)).append('\n');
    }
    return text.toString();
  }

  private static String value(AgentOption option, List<String> values) {
    if (!option.takesValue()) {
      return "true";
    }
    List<String> quoted = values.stream().map(ValidateCommand::quoted).toList();
    return option.isRepeatable() ? "[" + String.join(", ", quoted) + "]" : quoted.get(0);
  }

  /** YAML's double quotes, so that a value stays one value. */
  private static String quoted(String value) {
    StringBuilder safe = new StringBuilder("\"");
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (Character.isISOControl(c)) {
        safe.append("\\u%04x".formatted((int) c));
      } else {
        safe.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      }
    }
    return safe.append('"').toString();
  }
}
