package io.paceline.sidecar.cli;

import com.google.gson.JsonObject;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "maint",
    description = {
      "Start or end maintenance of the agent's instances.",
      "An instance in maintenance is critical, so clients do not choose it."
    },
    footerHeading = PacelineCommand.EXAMPLE,
    footer = {
      "paceline maint --service web-1 --reason upgrade",
      "paceline maint --service web-1 --off"
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class MaintCommand implements Callable<Integer> {
  @Mixin private final AgentConnection agent = new AgentConnection();

  @Option(
      names = "--service",
      paramLabel = "ID",
      description = "ID of one instance (default: all instances of the agent)")
  private String service = "";

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "text that is shown as the output of the check")
  private String reason = "";

  @Option(names = "--off", description = "end the maintenance")
  private boolean off;

  @Override
  public Integer call() throws CommandFailure {
    String path =
        service.isEmpty()
            ? "/v1/agent/maintenance"
            : "/v1/agent/service/maintenance/" + AgentClient.encode(service);
    String query = "?enable=" + !off + "&reason=" + AgentClient.encode(reason);
    agent.client().put(path + query, "");
    if (agent.json()) {
      JsonObject done = new JsonObject();
      done.addProperty("Maintenance", !off);
      System.out.println(done);
    } else {
      System.out.println(
          (service.isEmpty() ? "all services of the agent" : "service " + service)
              + (off ? ": maintenance has ended" : ": in maintenance; end it with --off"));
    }
    return ExitCode.OK.status();
  }
}
