package io.paceline.sidecar.options;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The options that are given, and where. Flags override the environment, which overrides the file.
 * Each option comes from one source; lists are not merged.
 *
 * <p>The values of all sources are given to picocli as one command line, so they are converted and
 * rejected in the same way. Its default values would not do: they are one text for each option, and
 * a file may list several tags that contain commas.
 */
public final class OptionSources {
  private enum Origin {
    FLAG,
    ENVIRONMENT,
    FILE
  }

  private record Given(OptionSpec option, List<String> values, Origin origin) {}

  private final List<Given> given;

  private OptionSources(List<Given> given) {
    this.given = given;
  }

  /**
   * Sets the fields of a command that has parsed its flags.
   *
   * @throws IllegalArgumentException naming the location of an error
   */
  static OptionSources apply(CommandSpec command, Map<String, String> environment) {
    Map<String, List<String>> file =
        find(command.findOption(ConfigFile.CONFIG), environment, Map.of())
            .map(config -> ConfigFile.read(Path.of(config.values().get(0)), command))
            .orElse(Map.of());
    List<Given> given = new ArrayList<>();
    List<String> words = new ArrayList<>();
    for (OptionSpec option : command.options()) {
      if (!option.usageHelp()) {
        find(option, environment, file).filter(OptionSources::isOn).ifPresent(given::add);
      }
    }
    given.forEach(one -> addWords(one, words));
    command.parser().allowOptionsAsOptionParameters(true); // each word has its value after "="
    command.commandLine().parseArgs(words.toArray(String[]::new));
    return new OptionSources(given);
  }

  private static Optional<Given> find(
      OptionSpec option, Map<String, String> environment, Map<String, List<String>> file) {
    if (!option.originalStringValues().isEmpty()) {
      return Optional.of(
          new Given(option, List.copyOf(option.originalStringValues()), Origin.FLAG));
    }
    String variable = environment.getOrDefault(variable(option), "");
    return variable.isEmpty()
        ? Optional.ofNullable(file.get(key(option))).map(all -> new Given(option, all, Origin.FILE))
        : Optional.of(new Given(option, List.of(variable), Origin.ENVIRONMENT));
  }

  /** A switch that is set to false counts as absent. */
  private static boolean isOn(Given one) {
    if (!isSwitch(one.option())) {
      return true;
    }
    String value = one.values().get(0);
    return switch (value) {
      case "", "true" -> true;
      case "false" -> false;
      default ->
          throw new IllegalArgumentException(
              key(one.option()) + " must be true or false, not \"" + value + "\"");
    };
  }

  /** Splits lists itself: picocli would drop an empty last element, which is a mistake. */
  private static void addWords(Given one, List<String> words) {
    OptionSpec option = one.option();
    for (String value : one.values()) {
      String separator = option.splitRegex();
      for (String part : separator.isEmpty() ? new String[] {value} : value.split(separator, -1)) {
        words.add(isSwitch(option) ? option.longestName() : option.longestName() + "=" + part);
      }
    }
  }

  /** Whether its flag takes no value. */
  static boolean isSwitch(OptionSpec option) {
    return option.arity().max() == 0;
  }

  /** Its name in a file: the flag without dashes. */
  public static String key(OptionSpec option) {
    return option.longestName().substring(2);
  }

  /** Its name in the environment. */
  public static String variable(OptionSpec option) {
    return "PACELINE_" + key(option).toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** The options as a configuration file, each with its origin in a comment. */
  public String yaml(String node) {
    StringBuilder text = new StringBuilder("# node: ").append(quoted(node)).append('\n');
    for (Given one : given) {
      if (!one.option().longestName().equals(ConfigFile.CONFIG) && !one.values().isEmpty()) {
        text.append(key(one.option())).append(": ").append(yamlValue(one));
        text.append("  # ").append(one.origin().name().toLowerCase(Locale.ROOT)).append('\n');
      }
    }
    return text.toString();
  }

  private static String yamlValue(Given one) {
    if (isSwitch(one.option())) {
      return "true";
    }
    List<String> quoted = one.values().stream().map(OptionSources::quoted).toList();
    return one.option().isMultiValue() ? "[" + String.join(", ", quoted) + "]" : quoted.get(0);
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
