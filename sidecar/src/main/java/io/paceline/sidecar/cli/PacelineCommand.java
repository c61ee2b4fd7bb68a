package io.paceline.sidecar.cli;

import io.paceline.sidecar.agent.AgentVersion;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code paceline} command and its subcommands. An error is one line on standard error. */
@Command(
    name = "paceline",
    description = "Peer-to-peer service discovery.",
    versionProvider = PacelineCommand.Version.class,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Exit codes: 0 done, 1 failed, 2 wrong command line, 3 not available now,",
      "4 bad key file, 5 agent unreachable, 6 request rejected, 7 unsafe address,",
      "8 bad data directory, 9 node name in use."
    })
public final class PacelineCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create(); // replaced by picocli

  private PacelineCommand() {}

  /** Runs a command line to its end and returns the exit status. */
  public static int run(List<String> words) {
    Optional<AgentArguments> agent = plainAgent(words);
    return agent.isPresent()
        ? runAgent(agent.get())
        : commandLine().execute(words.toArray(String[]::new));
  }

  private static Optional<AgentArguments> plainAgent(List<String> words) {
    return !words.isEmpty() && words.get(0).equals("agent")
        ? AgentArguments.readPlain(words.subList(1, words.size()))
        : Optional.empty();
  }

  private static int runAgent(AgentArguments arguments) {
    try {
      AgentRun.run(arguments, System.out);
      return ExitCode.OK.status();
    } catch (CommandFailure e) {
      System.err.println("paceline: " + e.getMessage());
      return e.exitCode().status();
    }
  }

  static CommandLine commandLine() {
    CommandLine commandLine = new CommandLine(new PacelineCommand());
    commandLine.addSubcommand("agent", new CommandLine(AgentCommand.spec()));
    commandLine.addSubcommand("validate", new CommandLine(ValidateCommand.spec()));
    for (Object command :
        List.of(
            new KeygenCommand(),
            new JoinCommand(),
            new MembersCommand(),
            new ServicesCommand(),
            new DatacentersCommand(),
            new RegisterCommand(),
            new DeregisterCommand(),
            new MaintCommand(),
            new WatchCommand(),
            new MonitorCommand(),
            new EventCommand(),
            new QueryCommand(),
            new WhyCommand(),
            new RttCommand(),
            new TagsCommand(),
            new KeysCommand(),
            new ForceLeaveCommand(),
            new LeaveCommand(),
            new VersionCommand(),
            new GenerateCompletion(),
            new HelpCommand())) {
      commandLine.addSubcommand(command);
    }
    return commandLine
        .setExpandAtFiles(false)
        .setParameterExceptionHandler(PacelineCommand::onMisuse)
        .setExecutionExceptionHandler(PacelineCommand::onFailure);
  }

  /** Runs if no subcommand is given, which is a usage error. */
  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing");
  }

  private static int onMisuse(ParameterException misuse, String[] words) {
    CommandLine command = misuse.getCommandLine();
    PrintWriter err = command.getErr();
    String message = String.valueOf(misuse.getMessage()).lines().findFirst().orElse("");
    if (misuse instanceof UnmatchedArgumentException unmatched) {
      message = unknown(unmatched);
    }
    err.println(
        "paceline: "
            + message
            + " (see '"
            + command.getCommandSpec().qualifiedName()
            + " --help')");
    return ExitCode.USAGE.status();
  }

  private static String unknown(UnmatchedArgumentException unmatched) {
    String word = unmatched.getUnmatched().get(0);
    boolean takesCommand = !unmatched.getCommandLine().getSubcommands().isEmpty();
    String what = word.startsWith("-") ? "option" : takesCommand ? "command" : "argument";
    String message = "unknown " + what + " \"" + word + '"';
    List<String> similar = unmatched.getSuggestions();
    return similar.isEmpty() ? message : message + "; did you mean " + similar.get(0) + "?";
  }

  private static int onFailure(Exception failure, CommandLine command, ParseResult parsed) {
    PrintWriter err = command.getErr();
    if (failure instanceof CommandFailure known) {
      err.println("paceline: " + known.getMessage());
      return known.exitCode().status();
    }
    if (failure instanceof IllegalArgumentException) {
      err.println("paceline: " + failure.getMessage());
      return ExitCode.USAGE.status();
    }
    err.println("paceline: internal error");
    failure.printStackTrace(err);
    return ExitCode.FAILED.status();
  }

  /** For {@code --version}. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"paceline " + AgentVersion.text()};
    }
  }
}
