package io.paceline.sidecar.cli;

import io.netty.channel.DefaultChannelId;
import io.netty.channel.epoll.Epoll;
import io.paceline.dns.DnsConfig;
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
    done.exceptionally(_ -> null).join();
  }

  /**
   * Preloads dnsjava's 140 record type classes. Startup does not wait for this, because they are
   * not needed until the first DNS query.
   */
  private static void loadRecordTypes() {
    Record.newRecord(Name.root, Type.SRV, DClass.IN);
  }

  private static void load() {
    LoggerFactory.getILoggerFactory();
    DnsConfig.builder().build();
    new SecureRandom().nextLong();
    DefaultChannelId.newInstance();
    Epoll.isAvailable();
  }
}
