package io.paceline.benchmarks.consul;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.AgentlessRegistration;
import io.paceline.consul.ConsulServers;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.RegistrationConfig;
import java.util.Locale;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Registers and watches 50 services, and checks every 10 ms that all are visible. Each input line
 * ends a table row and names it.
 */
public final class Watches {
  private static final int SERVICES = 50;

  private final ConsulServers servers;
  private final ServiceCatalog catalog;

  // guarded by this
  private long since = System.nanoTime();
  private long requestsBefore;
  private int polls;
  private int gaps;

  private Watches(String... servers) {
    this.servers = ConsulServers.of(ConsulConfig.of(servers));
    this.catalog = this.servers.startCatalog(ConsulCatalogConfig.DEFAULT);
  }

  public static void main(String[] servers) throws Exception {
    Watches watches = new Watches(servers);
    watches.register();
    while (!watches.showAll()) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
    Thread poller = new Thread(watches::poll);
    poller.setDaemon(true);
    poller.start();
    System.out.println("up");
    Scanner lines = new Scanner(System.in, "UTF-8");
    while (lines.hasNextLine()) {
      watches.report(lines.nextLine());
    }
  }

  private void register() {
    AgentlessRegistration registration =
        AgentlessRegistration.start(servers, RegistrationConfig.of("watched", "127.0.0.1"));
    IntStream.range(0, SERVICES)
        .mapToObj(i -> registration.register(ServiceInstance.builder("s" + i).port(80).build()))
        .toList()
        .forEach(done -> done.join());
  }

  private boolean showAll() {
    return IntStream.range(0, SERVICES).noneMatch(i -> catalog.lookup("s" + i).isEmpty());
  }

  private void poll() {
    try {
      while (true) {
        boolean all = showAll();
        synchronized (this) {
          polls++;
          gaps += all ? 0 : 1;
        }
        TimeUnit.MILLISECONDS.sleep(10);
      }
    } catch (InterruptedException e) {
      // ends with the process
    }
  }

  private synchronized void report(String name) {
    double seconds = (System.nanoTime() - since) / 1e9;
    long requests = servers.requests();
    System.out.printf(
        Locale.ROOT,
        "%-30s %5.1f s: %5.1f requests/s, something missing at %d of %d looks%n",
        name,
        seconds,
        (requests - requestsBefore) / seconds,
        gaps,
        polls);
    since = System.nanoTime();
    requestsBefore = requests;
    polls = 0;
    gaps = 0;
  }
}
