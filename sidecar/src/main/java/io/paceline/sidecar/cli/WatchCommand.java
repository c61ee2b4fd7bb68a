package io.paceline.sidecar.cli;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.validation.DisplayText;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "watch",
    description = {
      "Show members, services or events, and then each change.",
      "With --json, each line is one object with the fields 'Event' and 'Data'."
    },
    footerHeading = PacelineCommand.EXAMPLE,
    footer = {"paceline watch services web"},
    mixinStandardHelpOptions = true)
final class WatchCommand implements Callable<Integer> {
  /** The agent sends a keep-alive every 10 s. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

  private static final String EVENT = "event: ";
  private static final String DATA = "data: ";

  @Mixin private final AgentConnection agent = new AgentConnection();

  @Parameters(
      index = "0",
      paramLabel = "members|services|events",
      description = "what to watch; events are those that 'paceline event' sends")
  private String topic = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "SERVICE",
      description = "show only the instances of this service")
  private @Nullable String service;

  private final WatchTable table = new WatchTable();
  private String event = "";

  @Override
  public Integer call() throws CommandFailure {
    if (service != null && !topic.equals("services")) {
      throw new IllegalArgumentException("a service name can be given only after 'watch services'");
    }
    String only = service == null ? "" : "&service=" + AgentClient.encode(service);
    String path = "/v1/paceline/changes?topic=" + AgentClient.encode(topic) + only;
    if (!agent.json()) {
      System.out.println(WatchTable.HEADER);
    }
    agent.client().follow(path, SILENCE_MAX, this::onLine);
    return ExitCode.OK.status();
  }

  private void onLine(String line) {
    if (line.startsWith(EVENT)) {
      event = line.substring(EVENT.length());
    } else if (line.startsWith(DATA)) {
      JsonObject data = JsonParser.parseString(line.substring(DATA.length())).getAsJsonObject();
      if (agent.json()) {
        JsonObject change = new JsonObject();
        change.addProperty("Event", event);
        change.add("Data", data);
        System.out.println(DisplayText.json(change.toString()));
      } else {
        table.row(event, data).ifPresent(System.out::println);
      }
    }
  }

  /** The rows of a streaming table. Column widths are fixed, because later values are unknown. */
  private static final class WatchTable {
    private static final String FORMAT = "%-20s  %-14s  %-24s  %-16s  %-22s  %s";
    static final String HEADER =
        String.format(FORMAT, "TIME", "WHAT", "NAME", "NODE", "ADDRESS", "STATUS");

    private final Set<String> known = new HashSet<>();
    private boolean ready;

    /** Absent for events that the table does not show. */
    Optional<String> row(String event, JsonObject data) {
      return switch (event) {
        case "member" -> Optional.of(member(data));
        case "member-gone" -> Optional.of(gone(text(data, "Name"), ""));
        case "service" -> Optional.of(service(data));
        case "service-gone" -> Optional.of(gone(text(data, "ID"), text(data, "Node")));
        case "happened" -> Optional.of(describeEvent(data));
        case "freshness" ->
            Optional.of(
                line(now(), text(data, "State"), "(catalog)", "", "", text(data, "Reason")));
        case "ready" -> {
          ready = true;
          yield Optional.empty();
        }
        default -> Optional.empty();
      };
    }

    private String member(JsonObject data) {
      String name = text(data, "Name");
      String address = MembersCommand.address(data);
      return line(now(), what(name), name, "", address, MembersCommand.status(data));
    }

    private String service(JsonObject data) {
      String id = text(data, "ID");
      String node = text(data, "Node");
      String status = ServicesCommand.status(data);
      return line(now(), what(id + "@" + node), id, node, ServicesCommand.address(data), status);
    }

    private String gone(String name, String node) {
      known.remove(node.isEmpty() ? name : name + "@" + node);
      return line(now(), "gone", name, node, "", "");
    }

    private static String describeEvent(JsonObject data) {
      byte[] payload = Base64.getDecoder().decode(text(data, "Detail"));
      String text = new String(payload, StandardCharsets.UTF_8);
      return line(text(data, "Time"), text(data, "What"), text(data, "Name"), "", "", text);
    }

    private String what(String key) {
      boolean fresh = known.add(key);
      return !ready ? "present" : fresh ? "new" : "changed";
    }

    private static String now() {
      return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static String text(JsonObject data, String field) {
      return data.get(field).getAsString();
    }

    private static String line(String... cells) {
      Object[] safe = new Object[cells.length];
      for (int i = 0; i < cells.length; i++) {
        safe[i] = DisplayText.line(cells[i]);
      }
      return String.format(Locale.ROOT, FORMAT, safe).stripTrailing();
    }
  }
}
