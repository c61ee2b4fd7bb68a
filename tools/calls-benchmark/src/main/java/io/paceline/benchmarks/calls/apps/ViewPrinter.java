package io.paceline.benchmarks.calls.apps;

import static java.util.stream.Collectors.joining;

import io.paceline.Paceline;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceView;
import java.io.IOException;

/**
 * An embedded member with an instance of {@code web}. After each change of that service it prints
 * the ports of the healthy instances.
 */
public final class ViewPrinter {
  private ViewPrinter() {}

  /**
   * Starts the member. The arguments are the gossip port (also used as the instance port), a seed,
   * and an optional DNS port.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    int port = Integer.parseInt(args[0]);
    Paceline.Builder builder =
        Paceline.builder().node("web-" + port).bind("127.0.0.1:" + port).join(args[1]);
    Paceline member = (args.length > 2 ? builder.dns(Integer.parseInt(args[2])) : builder).start();
    member.register("web", port);
    member.catalog().watch("web", event -> print(member.catalog().lookup("web")));
    System.out.println("ready for calls");
    Thread.currentThread().join();
  }

  private static void print(ServiceView view) {
    System.out.println(
        view.entries().stream()
            .filter(entry -> entry.instance().health() != HealthStatus.CRITICAL)
            .map(entry -> Integer.toString(entry.instance().port()))
            .collect(joining(" ", "view ", "")));
  }
}
