package io.paceline.dns.update;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.concurrent.Futures;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.UpdateKey;
import io.paceline.dns.query.DnsCounters;
import io.paceline.dns.zone.DnsResponder;
import io.paceline.dns.zone.ServiceLoads;
import io.paceline.ratelimit.TokenBucket;
import io.paceline.validation.DisplayText;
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
 * Answers updates, and signs the responses to signed queries. Thread-safe. Messages are parsed and
 * verified on its own thread, so the event loops never wait for a signature or for the disk.
 */
public final class UpdateProcessor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(UpdateProcessor.class);

  /** Over TCP. It has room for the largest TXT record. */
  public static final int MESSAGE_BYTES_MAX = 16 << 10;

  /** Further messages get SERVFAIL. */
  static final int PENDING_MAX = 256;

  private static final int RESULTS_PER_KEY_MAX = 4_096;
  private static final int LOG_LINES_BURST = 20;

  private record Result(int rcode, List<EDNSOption> options) {}

  private final DnsConfig config;
  private final DnsResponder responder;
  private final ServiceCatalog catalog;
  private final ServiceRegistry registry;
  private final DnsCounters counters;
  private final ExecutorService thread;
  private final Semaphore pending = new Semaphore(PENDING_MAX);
  private final long startEpochSeconds = Instant.now().getEpochSecond();

  // Confined to the thread. A removed key keeps its window, because it may be added again.
  private final Map<String, ReplayWindow<CompletableFuture<Result>>> replays = new HashMap<>();
  private final TokenBucket logLines = new TokenBucket(1, LOG_LINES_BURST);

  public UpdateProcessor(
      DnsConfig config,
      DnsResponder responder,
      ServiceCatalog catalog,
      ServiceRegistry registry,
      DnsCounters counters,
      ThreadFactory threads) {
    this.config = config;
    this.responder = responder;
    this.catalog = catalog;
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
    if (!pending.tryAcquire()) {
      counters.updatesRejected.increment();
      return completedFuture(SignedRequest.emptyResponse(wire, Rcode.SERVFAIL).toWire());
    }
    return completedFuture(wire)
        .thenComposeAsync(message -> process(message, unsigned, client, overTcp), thread)
        .exceptionally(failure -> onInternalError(wire, failure))
        .whenComplete((response, failure) -> pending.release());
  }

  private CompletableFuture<byte[]> process(
      byte[] wire, byte @Nullable [] unsigned, InetAddress client, boolean overTcp) {
    try {
      SignedRequest request = SignedRequest.verify(wire, overTcp, config.updates().keys());
      if (request.error() != Rcode.NOERROR) {
        return notAuthenticated(request, client);
      }
      if (request.message().getHeader().getOpcode() == Opcode.UPDATE) {
        return updateOnce(request, client);
      }
      return completedFuture(
          unsigned == null
              ? request.respond(Rcode.REFUSED, List.of())
              : request.sign(new Message(unsigned)));
    } catch (IOException | IllegalArgumentException e) { // dnsjava throws both for malformed data
      onRejected(client, Rcode.FORMERR, String.valueOf(e.getMessage()));
      return completedFuture(SignedRequest.emptyResponse(wire, Rcode.FORMERR).toWire());
    }
  }

  private CompletableFuture<byte[]> updateOnce(SignedRequest request, InetAddress client) {
    UpdateKey key = request.key();
    if (key == null) {
      onRejected(client, Rcode.REFUSED, "it is not signed");
      return completedFuture(request.respond(Rcode.REFUSED, List.of()));
    }
    Supplier<CompletableFuture<Result>> update =
        () ->
            completedFuture(request.message())
                .thenCompose(message -> apply(UpdateRequest.of(message, key, config)))
                .exceptionallyAsync(failure -> onNotApplied(client, key, failure), thread);
    TSIGRecord tsig = request.message().getTSIG();
    CompletableFuture<Result> result =
        replays
            .computeIfAbsent(
                key.name(), name -> new ReplayWindow<>(startEpochSeconds, RESULTS_PER_KEY_MAX))
            .once(tsig.getTimeSigned().getEpochSecond(), Bytes.wrap(tsig.getSignature()), update);
    return result == null
        ? notAuthenticated(request.withError(Rcode.BADTIME), client)
        : result.thenApplyAsync(done -> request.respond(done.rcode(), done.options()), thread);
  }

  /** Completes when queries see the update. */
  private CompletableFuture<Result> apply(UpdateRequest request) {
    return registry
        .change(draft -> new UpdateTransaction(request, published(request.domain()), draft).apply())
        .thenCompose(renewed -> request.lease().confirm(renewed, registry))
        .thenCompose(confirmed -> catalog.caughtUp())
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
    Name key = request.message().getTSIG().getName();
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
    if (logLines.tryTake(System.nanoTime())) {
      log.info(
          "rejected a DNS update from {} with {}: {}",
          client.getHostAddress(),
          Rcode.string(rcode),
          DisplayText.excerpt(reason));
    }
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
