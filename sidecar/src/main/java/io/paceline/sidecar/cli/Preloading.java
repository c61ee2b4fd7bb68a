package io.paceline.sidecar.cli;

import io.netty.channel.DefaultChannelId;
import io.netty.channel.epoll.Epoll;
import io.paceline.dns.config.DnsConfig;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/**
 * Initializes the libraries that an agent needs for its first answer on a second thread, while the
 * main thread parses the command line.
 */
final class Preloading {
  private static volatile CompletableFuture<Void> done = CompletableFuture.completedFuture(null);

  private Preloading() {}

  static void begin() {
    done =
        CompletableFuture.runAsync(
            Preloading::load, task -> new Thread(task, "paceline-preload").start());
  }

  /** Waits for the thread. A library that failed to load fails again where it is used. */
  static void await() {
    done.exceptionally(failure -> null).join();
  }

  private static void load() {
    LoggerFactory.getILoggerFactory();
    DnsConfig.builder().build();
    new SecureRandom().nextLong();
    DefaultChannelId.newInstance();
    if (Epoll.isAvailable()) {
      try {
        Class.forName("com.sun.jna.Native"); // for batches of datagrams
      } catch (ClassNotFoundException e) {
        // the DNS server then reads them with Netty
      }
    }
  }
}
