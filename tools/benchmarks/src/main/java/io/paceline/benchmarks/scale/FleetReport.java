package io.paceline.benchmarks.scale;

import static io.paceline.simulator.report.MarkdownTable.number;

import io.paceline.gossip.wire.WireFormatException;
import io.paceline.simulator.report.LineChart;
import io.paceline.simulator.scale.FleetRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** Prints the figures of docs/explanation/scale.md. See {@code tools/benchmarks/scale/fleet}. */
public final class FleetReport {
  private static final long SEED = 1;
  private static final double MIB = 1 << 20;

  private FleetReport() {}

  /** Arguments: parts such as {@code drain=1000}. */
  public static void main(String[] arguments)
      throws IOException, InterruptedException, WireFormatException {
    for (String part : arguments) {
      if (!part.matches("[a-z]+=[1-9]\\d+")) {
        throw new IllegalArgumentException(
            "expected PART=SIZE with a size of at least 10, got " + part);
      }
      int size = Integer.parseInt(part.substring(part.indexOf('=') + 1));
      String result =
          switch (part.substring(0, part.indexOf('='))) {
            case "memory" -> memory(size);
            case "chart" -> chart(size);
            case "rollout" -> text(new FleetRun(SEED, size).rollout(1));
            case "triple" -> text(new FleetRun(SEED, size).rollout(3));
            case "sockets" -> text(SocketRollout.run(size));
            case "drain" ->
                "the owner sent "
                    + number(new FleetRun(SEED, size).drainBytes(30) / 1e6, 2)
                    + " MB";
            case "burst" -> new FleetRun(SEED, 10).burstBytes(size) + " bytes for each change";
            case "former" ->
                number(new FleetRun(SEED, 5).idleGrowth(size), 2) + " times the idle traffic";
            case "change" -> text(LargeService.cpuPerChange(size));
            default -> throw new IllegalArgumentException("unknown part " + part);
          };
      System.out.println(part + ": " + result);
    }
  }

  private static String memory(int instances) throws IOException, WireFormatException {
    if (instances % 5_000 != 0) {
      throw new IllegalArgumentException("memory needs a multiple of 5000, got " + instances);
    }
    return text(CatalogMemory.ofAgent(instances));
  }

  /** Measures an agent and a Consul server at three catalog sizes, and draws the memory chart. */
  private static String chart(int instances)
      throws IOException, InterruptedException, WireFormatException {
    if (instances % 10_000 != 0) {
      throw new IllegalArgumentException("chart needs a multiple of 10000, got " + instances);
    }
    List<Integer> sizes = List.of(instances / 10, instances / 2, instances);
    List<Long> consul = ConsulMemory.peakBytes(sizes);
    LineChart chart =
        new LineChart(
            "Memory for the same catalog",
            LineChart.Axis.linear("Instances"),
            LineChart.Axis.linear("Peak of resident memory, MiB"));
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < sizes.size(); i++) {
      int size = sizes.get(i);
      CatalogMemory.Joined agent = CatalogMemory.ofAgent(size);
      chart.add("Paceline agent", size, agent.peakBytes() / MIB);
      chart.add("Consul server", size, consul.get(i) / MIB);
      lines.append(
          "%n  %d: %s; Consul %s MiB".formatted(size, text(agent), number(consul.get(i) / MIB, 0)));
    }
    chart.write(Path.of("docs/images/catalog-memory.svg"));
    return lines.toString();
  }

  private static String text(CatalogMemory.Joined agent) {
    return "ready after %s s and %s s of CPU time; heap %s MiB, charged %s MiB (%d %%), peak %s MiB"
        .formatted(
            seconds(agent.time()),
            seconds(agent.cpu()),
            number(agent.heapBytes() / MIB, 1),
            number(agent.chargedBytes() / MIB, 1),
            agent.utilizationPercent(),
            number(agent.peakBytes() / MIB, 0));
  }

  private static String text(FleetRun.Rollout rollout) {
    OptionalLong compressed = rollout.compressedBytesPerMember();
    return "%d recorded as failed; slowest stop %s s; views equal after %s s; each sent %s MB%s"
        .formatted(
            rollout.failed(),
            seconds(rollout.slowestStop()),
            seconds(rollout.converged()),
            number(rollout.bytesPerMember() / 1e6, 2),
            compressed.isEmpty()
                ? ""
                : ", or " + number(compressed.getAsLong() / 1e6, 2) + " MB compressed");
  }

  private static String text(LargeService.Costs costs) {
    return "CPU time with the next choice %s ms; A query %s ms; SRV query %s ms"
        .formatted(millis(costs.choice()), millis(costs.addressQuery()), millis(costs.srvQuery()));
  }

  private static String millis(Duration time) {
    return number(time.toNanos() / 1e6, 2);
  }

  private static String seconds(Duration time) {
    return number(time.toMillis() / 1e3, 1);
  }
}
