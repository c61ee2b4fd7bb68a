package io.paceline.sidecar.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.Settings;
import io.paceline.internal.settings.ValueType;
import io.paceline.sidecar.options.AgentSettings;
import io.paceline.testing.GeneratedPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the command, option and exit code reference pages from the picocli model. */
class CommandLineReferenceTest {
  private static final Path REFERENCE = Path.of("../docs/reference");

  /**
   * Matches help text to format as code: single-quoted text, flags, environment variables and seed
   * syntax.
   */
  private static final Pattern LITERAL =
      Pattern.compile(
          "(?<!\\w)'(.+?)'(?!\\w)" + "|(--[a-z-]+|\\$[A-Z_]+|HOST\\[:PORT]|[a-z]+:[A-Z]+|mdns)");

  private static final String CONNECTION = "--http-addr";

  private final List<CommandSpec> commands =
      PacelineCommand.commandLine().getSubcommands().values().stream()
          .map(CommandLine::getCommandSpec)
          .toList();

  @Test
  void the_page_of_commands_is_current() throws IOException {
    Path page = REFERENCE.resolve("command-line.md");
    GeneratedPage.assertCurrent(page, "connection", arguments(connectionOptions().stream()));
    Stream<String> sections =
        commands.stream().filter(command -> !command.name().equals("help")).map(this::section);
    GeneratedPage.assertCurrent(page, "commands", sections.collect(joining("\n\n")));
  }

  @Test
  void the_page_of_agent_options_is_current() throws IOException {
    assertThat(AgentSettings.all()).extracting(Setting::section).isSubsetOf(AgentSettings.SECTIONS);
    for (String section : AgentSettings.SECTIONS) {
      Stream<String> rows =
          AgentSettings.all().stream()
              .filter(setting -> setting.section().equals(section))
              .map(this::agentRow);
      GeneratedPage.assertCurrent(
          REFERENCE.resolve("agent-options.md"),
          section,
          table("Option | Default | Description", rows));
    }
  }

  @Test
  void the_table_of_exit_codes_is_current() throws IOException {
    Stream<String> rows =
        Arrays.stream(ExitCode.values()).map(code -> code.status() + " | " + cell(code.meaning()));
    GeneratedPage.assertCurrent(
        REFERENCE.resolve("configuration.md"), "exit codes", table("Code | Meaning", rows));
  }

  @Test
  void every_example_is_a_valid_command_line() {
    List<String> examples =
        commands.stream().flatMap(command -> examples(command).stream()).toList();
    assertThat(examples)
        .isNotEmpty()
        .allSatisfy(
            line -> PacelineCommand.commandLine().parseArgs(line.split(" ", 2)[1].split(" ")));
  }

  private String section(CommandSpec command) {
    List<String> parts = new ArrayList<>();
    parts.add("### paceline " + command.name());
    parts.add(markdown(String.join(" ", description(command))));
    if (command.findOption("--bind") != null) {
      parts.add("See [Options](agent-options.md).");
      return String.join("\n\n", parts);
    }
    if (!ownArguments(command).isEmpty()) {
      parts.add(arguments(ownArguments(command).stream()));
    }
    if (!examples(command).isEmpty()) {
      parts.add("```sh\n" + String.join("\n", examples(command)) + "\n```");
    }
    return String.join("\n\n", parts);
  }

  /**
   * Formats an argument for a synopsis: in brackets if it is optional, and with dots if it may be
   * repeated.
   */
  private static String usage(ArgSpec argument) {
    boolean required = argument.isOption() ? argument.required() : argument.arity().min() > 0;
    String form = required ? form(argument) : "[" + form(argument) + "]";
    return argument.isMultiValue() ? form + "..." : form;
  }

  /**
   * Returns a command's options and then its positional parameters, omitting the common options.
   */
  private List<ArgSpec> ownArguments(CommandSpec command) {
    List<String> shared =
        callsAgent(command)
            ? connectionOptions().stream().map(OptionSpec::longestName).toList()
            : List.of();
    Stream<OptionSpec> options =
        command.options().stream()
            .filter(option -> !option.usageHelp() && !option.versionHelp())
            .filter(option -> !shared.contains(option.longestName()));
    return Stream.<ArgSpec>concat(options, command.positionalParameters().stream()).toList();
  }

  private String arguments(Stream<? extends ArgSpec> arguments) {
    return arguments
        .map(
            argument ->
                "- `%s`: %s"
                    .formatted(
                        usage(argument), markdown(sentences(List.of(argument.description())))))
        .collect(joining("\n"));
  }

  private String agentRow(Setting<?> setting) {
    ValueType<?> type = setting.type();
    String repetition = !type.isRepeatable() ? "" : type.separator().isEmpty() ? "..." : ",...";
    String name = code((setting.flag() + " " + type.label()).strip() + repetition);
    String byDefault = type.equals(ValueType.SWITCH) ? "off" : AgentSettings.defaultText(setting);
    return String.join(
        " | ",
        Settings.all().contains(setting) ? name : name + "†",
        byDefault.matches("(?!off$|none$|all$)\\S+") ? code(byDefault) : cell(byDefault),
        cell(sentences(setting.help())));
  }

  /**
   * Joins the lines of a help text, capitalizing the first (summary) line and ending it with a
   * period.
   */
  private static String sentences(List<String> help) {
    String summary = help.get(0).replaceFirst("\\.?$", ".");
    List<String> sentences = new ArrayList<>(help);
    sentences.set(0, Character.toUpperCase(summary.charAt(0)) + summary.substring(1));
    return String.join(" ", sentences);
  }

  private static String form(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      return option.longestName() + (isSwitch(option) ? "" : " " + option.paramLabel());
    }
    return argument.paramLabel();
  }

  private static boolean isSwitch(ArgSpec argument) {
    return argument.arity().max() == 0;
  }

  private static boolean callsAgent(CommandSpec command) {
    return command.findOption(CONNECTION) != null;
  }

  private static List<OptionSpec> connectionOptions() {
    return CommandSpec.forAnnotatedObject(new AgentConnection()).options();
  }

  /**
   * Returns the command's description lines. The first is the summary shown in the command list.
   */
  private static List<String> description(CommandSpec command) {
    return Stream.of(command.usageMessage().header(), command.usageMessage().description())
        .flatMap(Arrays::stream)
        .map(line -> line.replace("%n", " ").strip())
        .filter(line -> !line.isEmpty())
        .toList();
  }

  private static List<String> examples(CommandSpec command) {
    return command.usageMessage().footerHeading().contains("Example")
        ? List.of(command.usageMessage().footer())
        : List.of();
  }

  private static String table(String heading, Stream<String> rows) {
    String rule = heading.replaceAll("[^|]+", "---");
    return "| %s |\n|%s|\n".formatted(heading, rule)
        + rows.map(row -> "| " + row + " |").collect(joining("\n"));
  }

  /**
   * Formats text as code for a table cell. Pipes are placed outside the code spans, because
   * Markdown renderers handle them inconsistently inside.
   */
  private static String code(String text) {
    return "`" + text.replace("|", "` \\| `") + "`";
  }

  private static String cell(String help) {
    return GeneratedPage.cell(markdown(help));
  }

  private static String markdown(String help) {
    return LITERAL.matcher(help).replaceAll(found -> found.group(1) != null ? "`$1`" : "`$2`");
  }
}
