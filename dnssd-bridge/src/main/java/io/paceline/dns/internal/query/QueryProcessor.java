package io.paceline.dns.internal.query;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.internal.front.CatalogFront;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.query.QueryOutcome.Answered;
import io.paceline.dns.internal.query.QueryOutcome.AwaitsHosts;
import io.paceline.dns.internal.query.QueryOutcome.AwaitsLoad;
import io.paceline.dns.internal.query.QueryOutcome.Deferred;
import io.paceline.dns.internal.query.QueryOutcome.Dropped;
import io.paceline.dns.internal.query.QueryOutcome.Forwarded;
import io.paceline.dns.internal.records.DnsResponse;
import io.paceline.dns.internal.records.ExtendedError;
import io.paceline.dns.internal.resolve.HostCache;
import io.paceline.dns.internal.wire.DnsQuery;
import io.paceline.dns.internal.wire.EdnsWriter;
import io.paceline.dns.internal.wire.ForwardingWriter;
import io.paceline.dns.internal.wire.QueryParser;
import io.paceline.dns.internal.wire.ResponseBlocks;
import io.paceline.dns.internal.wire.ResponseEncoder;
import io.paceline.dns.internal.wire.ResponseTemplate;
import io.paceline.dns.internal.wire.ResponseWriter;
import io.paceline.dns.internal.wire.WireBuffer;
import io.paceline.dns.internal.zone.DnsQuestion;
import io.paceline.dns.internal.zone.DnsResponder;
import io.paceline.dns.internal.zone.QuerySource;
import io.paceline.dns.internal.zone.ServiceLoads;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Turns a received message into a {@link QueryOutcome} without doing any I/O. No input can make it
 * throw or exceed the client's size limit. Confined to one event loop.
 *
 * <ol>
 *   <li>{@link #respond} parses the message, applies the rate limit and rejects invalid queries.
 *   <li>{@link #lookUp} checks the cache. A cache hit does not allocate.
 *   <li>On a miss, {@link #compute} builds the records from the zones or defers the query.
 *   <li>{@link #write} fits the records into a response for this client.
 * </ol>
 *
 * <p>Callers complete a deferred query with {@link #resume} or {@link #relay}.
 */
public final class QueryProcessor {
  private static final Logger log = LoggerFactory.getLogger(QueryProcessor.class);

  /**
   * The maximum number of queries that can wait for a service to load. Any others are answered from
   * the data already available.
   */
  static final int AWAITING_LOAD_MAX = 1_024;

  private static final int UDP_BYTES = 512;
  private static final Dropped DROPPED = new Dropped();

  /** Prebuilt empty responses, indexed by rcode. */
  private static final ResponseTemplate[] ERRORS =
      IntStream.rangeClosed(0, Rcode.BADVERS)
          .mapToObj(rcode -> DnsResponse.error(rcode, reason(rcode)))
          .map(error -> new ResponseTemplate(error, ResponseEncoder.encode(Name.root, error)))
          .toArray(ResponseTemplate[]::new);

  // Shared by all event loops.
  private final DnsResponder responder;
  private final CatalogFront catalog;
  private final ResponseCache cache;
  private final DnsConfig config;
  private final EdnsWriter edns;
  private final DnsCounters counters;
  private final boolean recursive;

  private final @Nullable ResponseRateLimit rateLimit;
  private final HostCache hosts = new HostCache();
  private final PacketSizes packetSizes = new PacketSizes();
  private final SubsetOffset subsetOffset;
  private final RandomGenerator random;
  private final ResponseWriter writer;
  private final ForwardingWriter forwardingWriter;
  private final WireBuffer out = new WireBuffer(UDP_BYTES);
  private final Answered answered = new Answered(out);
  private int awaitingLoad;

  public QueryProcessor(
      DnsResponder responder,
      CatalogFront catalog,
      ResponseCache cache,
      DnsConfig config,
      EdnsWriter edns,
      DnsCounters counters,
      @Nullable ResponseRateLimit rateLimit,
      RandomGenerator random) {
    this.responder = responder;
    this.catalog = catalog;
    this.cache = cache;
    this.config = config;
    this.edns = edns;
    this.counters = counters;
    this.recursive = !config.recursors().isEmpty();
    this.rateLimit = rateLimit;
    this.subsetOffset = new SubsetOffset(config.node().orElse(""));
    this.random = random;
    this.writer = new ResponseWriter(random);
    this.forwardingWriter = new ForwardingWriter(edns);
  }

  /**
   * Handles one message.
   *
   * @param query holds the raw message, which this method parses
   * @param nowEpochMillis wall-clock time, used for cookies, draining and warm-up
   */
  public QueryOutcome respond(DnsQuery query, long nowEpochMillis) {
    (query.overTcp ? counters.tcpQueries : counters.udpQueries).increment();
    int rcode = parse(query);
    if (rcode == QueryParser.DROP) {
      counters.dropped.increment();
      return DROPPED;
    }

    long nowSeconds = nowEpochMillis / 1_000;
    if (exceedsRateLimit(query, nowSeconds)) {
      counters.rateLimited.increment();
      return writeTruncated(query, nowSeconds);
    }

    query.seed = random.nextLong();
    boolean valid = rcode == Rcode.NOERROR && query.hasQuestion();
    return valid ? lookUp(query, null, true, nowEpochMillis) : writeError(query, rcode, nowSeconds);
  }

  /**
   * Resumes a deferred query once its service has loaded or its host names have resolved.
   *
   * @param mayWait whether the query may be deferred again if it needs more services or host names.
   *     If false, they are left out of the response
   */
  public QueryOutcome resume(Deferred deferred, boolean mayWait, long nowEpochMillis) {
    if (deferred instanceof AwaitsLoad waiting) {
      awaitingLoad--;
      return lookUp(waiting.query(), waiting.loads(), mayWait, nowEpochMillis);
    }
    return lookUp(deferred.query(), null, mayWait, nowEpochMillis);
  }

  /** Returns the cache in which to store the results for {@link AwaitsHosts#missing}. */
  public HostCache hosts() {
    return hosts;
  }

  /** Returns the query to send to a recursor. */
  public byte[] upstreamQuery(Forwarded forwarded) {
    return forwardingWriter.upstreamQuery(forwarded.query());
  }

  /**
   * Relays a recursor's response, truncated to the client's size limit.
   *
   * @param found the recursor's response, or null if no recursor responded
   */
  public Answered relay(Forwarded forwarded, @Nullable Message found, long nowEpochMillis) {
    DnsQuery query = forwarded.query();
    long nowSeconds = nowEpochMillis / 1_000;
    if (found == null) {
      return writeFailure(query, ExtendedError.NO_REACHABLE_AUTHORITY, nowSeconds);
    }
    if (!forwarded.freshness().isCurrent() && found.getSection(Section.ANSWER).isEmpty()) {
      counters.stale.increment();
      return writeFailure(query, ExtendedError.of(forwarded.freshness()), nowSeconds);
    }
    int bytesMax = bytesMax(query, DnsQuery.TCP_BYTES_MAX, nowSeconds);
    forwardingWriter.write(query, found, bytesMax, nowSeconds, out);
    return answered;
  }

  // Parsing and rate limiting.

  private int parse(DnsQuery query) {
    try {
      return QueryParser.parse(query);
    } catch (RuntimeException e) {
      onInternalError(query, e);
      return QueryParser.DROP;
    }
  }

  /**
   * Returns whether the query exceeds the rate limit, which applies only to queries that could be
   * used in a reflection attack.
   */
  private boolean exceedsRateLimit(DnsQuery query, long nowSeconds) {
    return rateLimit != null
        && !query.overTcp
        && !ResponseRateLimit.isPrivate(query.client)
        && !edns.hasValidCookie(query, nowSeconds)
        && !rateLimit.tryTake(query.client, nowSeconds);
  }

  // Record lookup.

  /** Looks up a query. {@code loads} is null unless the query has already waited for a load. */
  private QueryOutcome lookUp(
      DnsQuery query, @Nullable ServiceLoads loads, boolean mayWait, long nowEpochMillis) {
    try {
      CatalogSnapshot snapshot = catalog.snapshot();
      QuerySource source = source(query, snapshot);
      boolean usual = query.type != Type.ANY && source.isHere();
      ResponseTemplate cached = usual ? cache.find(query, snapshot, nowEpochMillis) : null;
      if (cached == null) {
        ServiceLoads own = loads == null ? new ServiceLoads(catalog) : loads;
        return compute(query, source, snapshot, own, mayWait, nowEpochMillis);
      }
      counters.cacheHits.increment();
      return writeRecords(query, cached, snapshot, nowEpochMillis / 1_000);
    } catch (RuntimeException e) {
      onInternalError(query, e);
      return writeError(query, Rcode.SERVFAIL, nowEpochMillis / 1_000);
    }
  }

  private QuerySource source(DnsQuery query, CatalogSnapshot snapshot) {
    if (!responder.dependsOnSource()) {
      return QuerySource.HERE;
    }
    query.subnetScope = query.subnetSource();
    return responder.source(query, snapshot);
  }

  private QueryOutcome compute(
      DnsQuery query,
      QuerySource source,
      CatalogSnapshot snapshot,
      ServiceLoads loads,
      boolean mayWait,
      long nowEpochMillis) {
    var lookups = new HostCache.Lookups(hosts, nowEpochMillis);
    var question =
        new DnsQuestion(
            query.name(),
            query.type,
            query.overTcp,
            source,
            lookups,
            loads,
            query.seed,
            nowEpochMillis);
    DnsResponse response = responder.respond(question, snapshot);

    CompletableFuture<Void> loaded = loads.takePending();
    if (mayWait && loaded != null && awaitingLoad < AWAITING_LOAD_MAX) {
      awaitingLoad++;
      return new AwaitsLoad(query, loads, loaded);
    }
    // A client that doesn't set RD is a resolver and will follow CNAMEs itself.
    boolean recursionDesired = (query.flags & DnsQuery.FLAG_RD) != 0;
    if (mayWait && recursionDesired && !lookups.missing().isEmpty()) {
      return new AwaitsHosts(query, lookups.missing());
    }
    if (recursive && recursionDesired && response.isOutsideZones()) {
      counters.forwarded.increment();
      return new Forwarded(query, response.freshness());
    }

    ResponseBlocks blocks = ResponseEncoder.encode(question.name(), response);
    ResponseTemplate found =
        source.isHere() && loaded == null
            ? cache.store(query, response, blocks, snapshot, nowEpochMillis)
            : new ResponseTemplate(response, blocks);
    return writeRecords(query, found, snapshot, nowEpochMillis / 1_000);
  }

  /** Counts and logs an internal error. Only this query fails; the server keeps running. */
  private void onInternalError(DnsQuery query, Throwable error) {
    if (counters.countFailure(System.nanoTime())) {
      log.error("could not answer a query of type {}", query.type, error);
    }
  }

  /** Counts and logs an internal error in the transport code. */
  public void onInternalError(Throwable error) {
    if (counters.countFailure(System.nanoTime())) {
      log.error("could not handle a DNS message", error);
    }
  }

  /** Counts a response that the operating system did not accept. */
  public void onSendFailed() {
    counters.sendsFailed.increment();
  }

  // Writing the response.

  /** Writes the records. Records that are not current are either marked stale or withheld. */
  private Answered writeRecords(
      DnsQuery query, ResponseTemplate found, CatalogSnapshot snapshot, long nowSeconds) {
    Freshness freshness = found.freshness;
    if (freshness.isCurrent()) {
      return write(query, found, found.extendedError, (int) snapshot.version(), nowSeconds);
    }
    counters.stale.increment();
    boolean served =
        found.authoritative
            && config.allowStale()
            && freshness.age().compareTo(config.maxStale()) <= 0;
    return served
        ? write(query, found, ExtendedError.STALE_ANSWER, (int) snapshot.version(), nowSeconds)
        : writeFailure(query, ExtendedError.of(freshness), nowSeconds);
  }

  private Answered writeError(DnsQuery query, int rcode, long nowSeconds) {
    return write(query, ERRORS[rcode], ERRORS[rcode].extendedError, 0, nowSeconds);
  }

  private Answered writeFailure(DnsQuery query, ExtendedError reason, long nowSeconds) {
    return write(query, ERRORS[Rcode.SERVFAIL], reason, 0, nowSeconds);
  }

  private Answered writeTruncated(DnsQuery query, long nowSeconds) {
    writeError(query, Rcode.NOERROR, nowSeconds);
    out.setU16(2, out.u16At(2) | DnsQuery.FLAG_TC);
    return answered;
  }

  /** Builds the response in the reused buffer. */
  private Answered write(
      DnsQuery query,
      ResponseTemplate response,
      @Nullable ExtendedError extendedError,
      int serial,
      long nowSeconds) {
    counters.countResponse(response.rcode);
    int start = query.responseStart();
    out.truncate(0);
    out.reserve(start + DnsQuery.HEADER_BYTES);
    out.write(query.bytes, DnsQuery.HEADER_BYTES, query.questionBytes());

    int ednsBytes = edns.bytes(query, extendedError);
    int wanted = out.size() - start + response.sectionBytes + ednsBytes;
    int bytesMax = bytesMax(query, wanted, nowSeconds) - ednsBytes;
    if (!writer.write(response, out, start, bytesMax, response.limit, serial)) {
      query.subnetScope = query.subnetSource(); // the subset of instances depends on the client
      double offset = subsetOffset.of(query, catalog.snapshot());
      writer.writeSubset(response, out, start, bytesMax, response.limit, offset, serial);
    }

    edns.write(query, response.rcode, extendedError, nowSeconds, out);
    writeHeader(query, response, start);
    if (query.overTcp) {
      out.setU16(0, out.size() - start);
    }
    return answered;
  }

  /**
   * Returns the size limit for a response to this client.
   *
   * @param wanted the untruncated size; the path MTU matters only for large responses
   */
  private int bytesMax(DnsQuery query, int wanted, long nowSeconds) {
    if (query.overTcp) {
      return DnsQuery.TCP_BYTES_MAX;
    }
    if (!query.edns) {
      return UDP_BYTES;
    }
    int usual = Math.min(query.udpPayload, EdnsWriter.UDP_PAYLOAD_MAX);
    return wanted <= usual || query.udpPayload == usual
        ? usual
        : packetSizes.payloadMax(query.client, query.udpPayload, usual, nowSeconds);
  }

  private void writeHeader(DnsQuery query, ResponseTemplate response, int start) {
    boolean cut = writer.isTruncated();
    if (cut) {
      counters.truncated.increment();
    }
    int copied = query.flags & (0x7800 | DnsQuery.FLAG_RD | DnsQuery.FLAG_CD);
    int flags = DnsQuery.FLAG_QR | copied | (response.rcode & 0xf);
    flags |= response.authoritative ? DnsQuery.FLAG_AA : 0;
    flags |= recursive ? DnsQuery.FLAG_RA : 0;
    flags |= cut ? DnsQuery.FLAG_TC : 0;
    out.setU16(start, query.id);
    out.setU16(start + 2, flags);
    out.setU16(start + 4, query.hasQuestion() ? 1 : 0);
    out.setU16(start + 6, writer.answers());
    out.setU16(start + 8, writer.authorities());
    out.setU16(start + 10, writer.additionals() + (query.edns ? 1 : 0));
  }

  /** Returns the extended error for an rcode. Here, REFUSED means an unsupported request. */
  private static @Nullable ExtendedError reason(int rcode) {
    return switch (rcode) {
      case Rcode.REFUSED, Rcode.NOTIMP -> ExtendedError.NOT_SUPPORTED;
      case Rcode.SERVFAIL -> ExtendedError.OTHER;
      default -> null;
    };
  }
}
