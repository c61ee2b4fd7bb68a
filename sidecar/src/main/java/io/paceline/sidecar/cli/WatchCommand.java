package io.paceline.sidecar.cli;

import static io.paceline.sidecar.cli.AgentJson.text;

import com.google.gson.JsonObject;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.common.internal.validation.Names;
import io.paceline.sidecar.options.SimilarName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "watch",
    description = {
      "Show members, services or events, and then stream changes.",
      "With --json, each line is one object with the fields 'Event' and 'Data'."
    },
    footer = {"paceline watch services web"})
final class WatchCommand implements Runnable {
  /** The read timeout. The agent sends a keep-alive every 10 s. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  private static final List<String> TOPICS = List.of("members", "services", "events");
  private static final String EVENT = "event: ";
  private static final String DATA = "data: ";

  @Mixin private final AgentConnection agent = new AgentConnection();

  @Parameters(
      index = "0",
      paramLabel = "members|services|events",
      description = "what to watch; to send an event, use 'paceline event'")
  private String topic = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "SERVICE",
      description = "show only this service, or those with a prefix such as 'web*'")
  private @Nullable String service;

  private String event = "";

  @Override
  public void run() {
    requireTopic();
    if (service != null && !topic.equals("services")) {
      throw new IllegalArgumentException("a service name can be given only after 'watch services'");
    }
    String pattern = service == null ? "*" : Names.requirePattern("service", service);
    String only = Names.hasWildcard(pattern) ? "" : "&service=" + AgentClient.encode(pattern);
    String path = "/v1/paceline/changes?topic=" + topic + only;
    WatchTable table = new WatchTable(topic, System.out::println);
    agent.client().stream(path, READ_TIMEOUT, line -> onLine(line, pattern, table));
  }

  private void requireTopic() {
    if (!TOPICS.contains(topic)) {
      throw new IllegalArgumentException(
          "watch must be followed by members, services or events, not \"%s\"; did you mean 'paceline watch %s'?"
              .formatted(topic, SimilarName.find(topic, TOPICS).orElse("services " + topic)));
    }
  }

  private void onLine(String line, String pattern, WatchTable table) {
    if (line.startsWith(EVENT)) {
      event = line.substring(EVENT.length());
    } else if (line.startsWith(DATA)) {
      JsonObject data = AgentJson.object(line.substring(DATA.length()));
      if (data.has("Service") && !Names.matches(pattern, text(data, "Service"))) {
        return;
      }
      if (agent.json()) {
        JsonObject change = new JsonObject();
        change.addProperty("Event", event);
        change.add("Data", data);
        System.out.println(DisplayText.json(change.toString()));
      } else {
        table.onEvent(event, data);
      }
    }
  }

  /**
   * A streaming table. As in {@code kubectl get --watch}, the columns are sized for the initial
   * rows, and grow when a later value needs more room. Values are never truncated.
   */
  static final class WatchTable {
    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("HH:mm:ssX", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final Consumer<String> out;
    private final int[] widths = {9, 7, 10, 10, 15};
    private final List<List<String>> pending = new ArrayList<>();
    private final Set<String> known = new HashSet<>();
    private boolean ready;

    WatchTable(String topic, Consumer<String> out) {
      this.out = out;
      switch (topic) {
        case "members" -> add("TIME", "WHAT", "NAME", "ADDRESS", "STATUS");
        case "events" -> add("TIME", "WHAT", "NAME", "PAYLOAD");
        default -> add("TIME", "WHAT", "NAME", "NODE", "ADDRESS", "STATUS");
      }
    }

    void onEvent(String event, JsonObject data) {
      switch (event) {
        case "member" -> {
          String name = text(data, "Name");
          add(now(), what(name), name, MembersCommand.address(data), MembersCommand.status(data));
        }
        case "member-gone" -> {
          known.remove(text(data, "Name"));
          add(now(), "gone", text(data, "Name"));
        }
        case "service" ->
            add(
                now(),
                what(instanceKey(data)),
                text(data, "ID"),
                text(data, "Node"),
                ServicesCommand.address(data),
                ServicesCommand.status(data));
        case "service-gone" -> {
          known.remove(instanceKey(data));
          add(now(), "gone", text(data, "ID"), text(data, "Node"));
        }
        case "history" -> {
          byte[] payload = Base64.getDecoder().decode(text(data, "Detail"));
          add(
              now(),
              text(data, "Type"),
              text(data, "Name"),
              new String(payload, StandardCharsets.UTF_8));
        }
        case "freshness" -> add(now(), text(data, "State"), "(catalog) " + text(data, "Reason"));
        case "ready" -> ready = true;
        default -> {}
      }
      if (ready) {
        pending.forEach(this::print);
        pending.clear();
      }
    }

    private void add(String... cells) {
      List<String> row = Arrays.stream(cells).map(DisplayText::line).toList();
      // Skip the last cell when sizing the columns, because it may span several of them.
      for (int i = 0; i < row.size() - 1; i++) {
        widths[i] = Math.max(widths[i], TerminalWidth.of(row.get(i)));
      }
      pending.add(row);
    }

    private void print(List<String> row) {
      StringBuilder line = new StringBuilder(row.getFirst());
      for (int i = 1; i < row.size(); i++) {
        line.append(" ".repeat(widths[i - 1] - TerminalWidth.of(row.get(i - 1)) + 2));
        line.append(row.get(i));
      }
      out.accept(line.toString().stripTrailing());
    }

    private String what(String key) {
      boolean fresh = known.add(key);
      return !ready ? "present" : fresh ? "new" : "changed";
    }

    private static String instanceKey(JsonObject data) {
      return text(data, "ID") + "@" + text(data, "Node");
    }

    private static String now() {
      return TIME.format(Instant.now());
    }
  }
}
