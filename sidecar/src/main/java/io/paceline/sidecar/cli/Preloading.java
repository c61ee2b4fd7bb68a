package io.paceline.sidecar.cli;

import io.netty.channel.DefaultChannelId;
import io.netty.channel.epoll.Epoll;
import io.paceline.dns.config.DnsConfig;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * Initializes libraries on a background thread while the main thread parses the command line. The
 * agent needs these libraries to serve its first response.
 */
final class Preloading {
  private static volatile CompletableFuture<Void> done = CompletableFuture.completedFuture(null);

  private Preloading() {}

  static void begin() {
    Executor thread = task -> new Thread(task, "paceline-preload").start();
    done = CompletableFuture.runAsync(Preloading::load, thread);
    done.thenRunAsync(Preloading::loadRecordTypes, thread);
  }

  /**
   * Waits for preloading to finish. Failures are ignored, because a library that failed to load
   * will fail again when it is used.
   */
  static void await() {
    done.exceptionally(failure -> null).join();
  }

  /**
   * Loads the 140 classes of dnsjava's record types. Only the first DNS query needs them, so
   * startup does not wait for them.
   */
  private static void loadRecordTypes() {
    Record.newRecord(Name.root, Type.SRV, DClass.IN);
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
