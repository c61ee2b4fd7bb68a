package io.paceline.examples;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.xbill.DNS.Type;

/**
 * Runs three datacenters on one machine, each with one agent and one {@code web} instance. The user
 * can stop instances and take links down, and watch the DNS response in dc1 change.
 */
public final class DatacenterLab {
  private static final String HELP =
      """
        stop dc1, start dc1   deregister or register web in a datacenter
        cut dc1 dc2           cut one link; changes then go by way of the third datacenter
        cut dc1               cut both links of a datacenter
        heal                  restore all links
        quit
      """;
  private static final Duration NEAR = Duration.ofMillis(20);
  private static final Duration FAR = Duration.ofMillis(160);
  private static final long QUERY_EVERY_MILLIS = 100;
  private static final int WEB_PORT = 8080;

  private final Map<String, Peer> agents = new LinkedHashMap<>();
  private final Map<Set<String>, SlowLink> links = new LinkedHashMap<>();
  private String shown = ""; // owned by the querying thread

  private DatacenterLab() {}

  public static void main(String[] args) {
    try {
      new DatacenterLab().run();
    } catch (IOException e) {
      System.err.println("the lab failed: " + e.getMessage());
      System.exit(1);
    }
    System.exit(0); // stops the agents and the links
  }

  private void run() throws IOException {
    System.out.printf(
        "Three datacenters. dc2 is %s ms from dc1; dc3 is %s ms from both.%n",
        NEAR.toMillis(), FAR.toMillis());
    Peer first = start("dc1", Duration.ZERO);
    start("dc2", NEAR);
    start("dc3", FAR);
    SrvQuery query = new SrvQuery(first.dns(), "web.service.consul");
    System.out.println("\nTo look at dc1 from elsewhere:\n  " + query.digLine(Type.SRV));
    System.out.println(
        "  java -jar sidecar/target/paceline.jar datacenters --http-addr " + first.http());
    System.out.println("  http://" + first.http() + "/ui/#/datacenters\n\nType here:\n" + HELP);
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(() -> show(query), 0, QUERY_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine();
        line != null && !line.strip().equals("quit");
        line = in.readLine()) {
      List<String> words = List.of(line.strip().split(" +"));
      try {
        execute(words.get(0), words.subList(1, words.size()));
      } catch (IOException e) {
        System.out.println(e.getMessage());
      }
    }
  }

  /** Starts a datacenter with a link to each earlier one. */
  private Peer start(String datacenter, Duration roundTrip) throws IOException {
    List<String> options = new ArrayList<>(List.of("--dc", datacenter, "--wan-export", "web"));
    options.addAll(List.of("--wan-datacenters", "dc1,dc2,dc3"));
    options.addAll(List.of("--wan-bind", "127.0.0.1:0", "--wan-join-only")); // only by the relays
    for (Map.Entry<String, Peer> earlier : agents.entrySet()) {
      SlowLink link = new SlowLink(earlier.getValue().wanPort(), roundTrip);
      links.put(Set.of(earlier.getKey(), datacenter), link);
      options.addAll(List.of("--wan-join", "127.0.0.1:" + link.port()));
    }
    Peer agent = Peer.start("agent-" + (agents.size() + 1), options);
    agent.register("web", WEB_PORT);
    agents.put(datacenter, agent);
    return agent;
  }

  private void execute(String command, List<String> datacenters) throws IOException {
    Peer agent = datacenters.size() == 1 ? agents.get(datacenters.get(0)) : null;
    List<SlowLink> named =
        links.entrySet().stream()
            .filter(link -> link.getKey().containsAll(datacenters))
            .map(Map.Entry::getValue)
            .toList();
    if (command.equals("start") && agent != null) {
      agent.register("web", WEB_PORT);
    } else if (command.equals("stop") && agent != null) {
      agent.deregister("web");
    } else if ((command.equals("cut") || command.equals("heal")) && !named.isEmpty()) {
      named.forEach(link -> link.setCut(command.equals("cut")));
    } else {
      System.out.print(HELP);
    }
  }

  private void show(SrvQuery query) {
    String response = query.summary();
    if (!response.equals(shown)) {
      shown = response;
      System.out.println(query.name() + " in dc1: " + response);
    }
  }
}
