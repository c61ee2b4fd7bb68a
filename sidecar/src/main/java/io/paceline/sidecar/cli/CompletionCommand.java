package io.paceline.sidecar.cli;

import java.io.PrintWriter;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "generate-completion",
    description = {
      "Print a completion script for bash and zsh.",
      "The script completes commands, options, their values and member names. Member names come from"
          + " the agent that 'paceline members' connects to by default. To enable completion in"
          + " the current shell, run `source <(paceline generate-completion)`."
    })
final class CompletionCommand implements Runnable {
  /**
   * A shell function that adds member name completion to picocli's script, which only completes
   * fixed words. Member names are untrusted, so any that contain shell metacharacters are skipped.
   */
  private static final String MEMBERS =
      """
      function _complete_paceline_with_members() {
        local word=${COMP_WORDS[COMP_CWORD]} names
        case "${COMP_WORDS[1]} ${COMP_WORDS[COMP_CWORD-1]} $word" in
          *" "*" -"* | *" --http-"* | *" ${COMP_WORDS[0]} "* | "why --service "*)
            _complete_paceline ;;
          "why "* | "rtt "* | "force-leave "* | "services --node "*)
            names=$("${COMP_WORDS[0]}" members 2>/dev/null | sed -En '2,$s/^([[:alnum:]._-]+)  .*/\\1/p')
            COMPREPLY=($(compgen -W "$names" -- "$word")) ;;
          *)
            _complete_paceline ;;
        esac
      }
      complete -F _complete_paceline_with_members -o default paceline
      """;

  @Spec private CommandSpec spec = CommandSpec.create(); // replaced by picocli

  @Override
  public void run() {
    spec.root().subcommands().values().forEach(each -> declareValues(each.getCommandSpec()));
    PrintWriter out = spec.commandLine().getOut();
    out.print(AutoComplete.bash(spec.root().name(), spec.root().commandLine()) + "\n" + MEMBERS);
    out.flush();
  }

  /** Lets picocli complete each argument whose label lists its values, as in {@code tcp|udp}. */
  private static void declareValues(CommandSpec command) {
    for (ArgSpec argument : List.copyOf(command.args())) {
      List<String> values = List.of(argument.paramLabel().split("\\|"));
      if (values.size() > 1) {
        command.remove(argument);
        command.add(
            argument instanceof OptionSpec option
                ? option.toBuilder().completionCandidates(values).build()
                : ((PositionalParamSpec) argument)
                    .toBuilder().completionCandidates(values).build());
      }
    }
  }
}
