package io.paceline.dns.update;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.registry.local.OriginRegistry;
import io.paceline.catalog.snapshot.Origin;
import io.paceline.common.concurrent.Futures;
import io.paceline.common.ratelimit.TokenBucket;
import io.paceline.common.validation.DisplayText;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.UpdateKey;
import io.paceline.dns.query.DnsCounters;
import io.paceline.dns.zone.DnsResponder;
import io.paceline.dns.zone.ServiceLoads;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.TSIGRecord;

/**
 * Answers updates, and signs the responses to signed queries. Thread-safe. A signature is verified
 * by the caller, so only the holder of a key can take a place in the queue. Messages are then
 * parsed and applied on its own thread, so the event loops never wait for the disk.
 */
public final class UpdateProcessor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(UpdateProcessor.class);

  /** The size limit of an update over TCP. It has room for the largest TXT record. */
  public static final int MESSAGE_BYTES_MAX = 16 << 10;

  /** The limit on queued authenticated messages. Further ones get SERVFAIL. */
  static final int PENDING_MAX = 256;

  private static final int RESULTS_PER_KEY_MAX = 4_096;
  private static final int LOG_LINES_BURST = 20;

  private record Result(int rcode, List<EDNSOption> options) {}

  private final DnsConfig config;
  private final DnsResponder responder;
  private final CatalogFront catalog;
  private final ServiceRegistry registry;
  private final DnsCounters counters;
  private final ExecutorService thread;
  private final Semaphore pending = new Semaphore(PENDING_MAX);
  private final long startEpochSeconds = Instant.now().getEpochSecond();

  // Confined to the thread. A removed key keeps its window, because it may be added again.
  private final Map<String, ReplayWindow<CompletableFuture<Result>>> replays = new HashMap<>();

  private final TokenBucket logLines = new TokenBucket(1, LOG_LINES_BURST); // guarded by this

  public UpdateProcessor(
      DnsConfig config,
      DnsResponder responder,
      ServiceCatalog catalog,
      ServiceRegistry registry,
      DnsCounters counters,
      ThreadFactory threads) {
    this.config = config;
    this.responder = responder;
    this.catalog = CatalogFront.of(catalog);
    this.registry = registry;
    this.counters = counters;
    this.thread = Executors.newSingleThreadExecutor(threads);
  }

  /**
   * The response to a message with a complete header. The future never fails.
   *
   * @param unsigned the usual response if the message is a query for our zones
   */
  public CompletableFuture<byte[]> respond(
      byte[] wire, byte @Nullable [] unsigned, InetAddress client, boolean overTcp) {
    try {
      SignedRequest request = SignedRequest.verify(wire, overTcp, config.updates()::keys);
      UpdateKey key = request.key();
      if (request.error() != Rcode.NOERROR) {
        return notAuthenticated(request, client);
      }
      if (key == null) {
        onRejected(client, Rcode.REFUSED, "it is not signed");
        return completedFuture(request.respond(Rcode.REFUSED, List.of()));
      }
      return enqueue(request, key, unsigned, client);
    } catch (IOException | IllegalArgumentException e) { // dnsjava throws both for malformed data
      return malformed(wire, client, e);
    } catch (RuntimeException e) {
      return completedFuture(onInternalError(wire, e));
    }
  }

  private CompletableFuture<byte[]> enqueue(
      SignedRequest request, UpdateKey key, byte @Nullable [] unsigned, InetAddress client) {
    if (!pending.tryAcquire()) {
      onRejected(client, Rcode.SERVFAIL, PENDING_MAX + " messages are waiting");
      return completedFuture(request.respond(Rcode.SERVFAIL, List.of()));
    }
    return completedFuture(request)
        .thenComposeAsync(verified -> process(verified, key, unsigned, client), thread)
        .exceptionally(failure -> onInternalError(request.message().wire(), failure))
        .whenComplete((response, failure) -> pending.release());
  }

  private CompletableFuture<byte[]> process(
      SignedRequest request, UpdateKey key, byte @Nullable [] unsigned, InetAddress client) {
    try {
      Message message = new Message(request.message().wire());
      if (message.getHeader().getOpcode() == Opcode.UPDATE) {
        return updateOnce(request, message, key, client);
      }
      return completedFuture(
          unsigned == null
              ? request.respond(Rcode.REFUSED, List.of())
              : request.sign(new Message(unsigned)));
    } catch (IOException | IllegalArgumentException e) {
      return malformed(request.message().wire(), client, e);
    }
  }

  private CompletableFuture<byte[]> malformed(byte[] wire, InetAddress client, Exception reason) {
    onRejected(client, Rcode.FORMERR, String.valueOf(reason.getMessage()));
    return completedFuture(SignedRequest.emptyResponse(wire, Rcode.FORMERR).toWire());
  }

  private CompletableFuture<byte[]> updateOnce(
      SignedRequest request, Message message, UpdateKey key, InetAddress client) {
    Supplier<CompletableFuture<Result>> update =
        () ->
            completedFuture(message)
                .thenCompose(parsed -> loadAndApply(UpdateRequest.of(parsed, key, config), parsed))
                .exceptionallyAsync(failure -> onNotApplied(client, key, failure), thread);
    TSIGRecord tsig = request.tsig();
    CompletableFuture<Result> result =
        replays
            .computeIfAbsent(
                key.name(), name -> new ReplayWindow<>(startEpochSeconds, RESULTS_PER_KEY_MAX))
            .once(tsig.getTimeSigned().getEpochSecond(), Bytes.wrap(tsig.getSignature()), update);
    return result == null
        ? notAuthenticated(request.withError(Rcode.BADTIME), client)
        : result.thenApplyAsync(done -> request.respond(done.rcode(), done.options()), thread);
  }

  private CompletableFuture<Result> loadAndApply(UpdateRequest request, Message message) {
    return published(request.domain()).load(message).thenCompose(loaded -> apply(request));
  }

  /** Completes when queries see the update. */
  private CompletableFuture<Result> apply(UpdateRequest request) {
    return new OriginRegistry(registry, Origin.Kind.DNS_UPDATE)
        .changeWithinShare(
            "", draft -> new UpdateTransaction(request, published(request.domain()), draft).apply())
        .thenCompose(renewed -> request.lease().confirm(renewed, registry))
        .thenCompose(confirmed -> catalog.source().caughtUp())
        .thenApply(
            visible -> {
              counters.updates.increment();
              return new Result(Rcode.NOERROR, request.lease().response());
            });
  }

  private PublishedZone published(Name domain) {
    String node = config.node().orElseThrow();
    var loads = new ServiceLoads(catalog);
    return new PublishedZone(
        domain, node, responder, catalog.snapshot(), loads, System.currentTimeMillis());
  }

  private CompletableFuture<byte[]> notAuthenticated(SignedRequest request, InetAddress client) {
    Name key = request.tsig().getName();
    onRejected(client, Rcode.NOTAUTH, Rcode.TSIGstring(request.error()) + " for key " + key);
    return completedFuture(request.respond(Rcode.NOTAUTH, List.of()));
  }

  private Result onNotApplied(InetAddress client, UpdateKey key, Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    int rcode = Rcode.SERVFAIL;
    if (cause instanceof UpdateException rejection) {
      rcode = rejection.rcode();
    } else if (cause instanceof IllegalArgumentException) {
      rcode = Rcode.REFUSED; // a rule or a limit of the catalog
    }
    onRejected(
        client,
        rcode,
        "key " + key.name() + ": " + (rcode == Rcode.SERVFAIL ? cause : cause.getMessage()));
    return new Result(rcode, List.of());
  }

  private void onRejected(InetAddress client, int rcode, String reason) {
    counters.updatesRejected.increment();
    if (mayLog()) {
      log.info(
          "rejected a DNS update from {} with {}: {}",
          DisplayText.of(client),
          Rcode.string(rcode),
          DisplayText.excerpt(reason));
    }
  }

  private synchronized boolean mayLog() {
    return logLines.tryTake(System.nanoTime());
  }

  private byte[] onInternalError(byte[] wire, Throwable failure) {
    if (!thread.isShutdown() && counters.countFailure(System.nanoTime())) {
      log.error("could not answer a DNS update", failure);
    }
    return SignedRequest.emptyResponse(wire, Rcode.SERVFAIL).toWire();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
