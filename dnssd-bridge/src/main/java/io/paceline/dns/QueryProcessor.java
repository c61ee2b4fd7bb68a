package io.paceline.dns;

import io.netty.buffer.ByteBuf;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.ResponseConfig;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/**
 * Turns a received message into the bytes of its response, without I/O. It never throws or exceeds
 * the client's size limit, whatever the input. Owned by one event loop.
 */
final class QueryProcessor {
  private static final Logger log = LoggerFactory.getLogger(QueryProcessor.class);

  static final int TCP_BYTES_MAX = 65_535;
  private static final int UDP_BYTES = 512;

  static final int TCP_LENGTH_BYTES = 2;

  /** Responses without records, by their rcode. */
  private static final ResponseTemplate[] ERRORS =
      IntStream.rangeClosed(0, Rcode.BADVERS)
          .mapToObj(rcode -> DnsResponse.error(rcode, reason(rcode)))
          .map(error -> new ResponseTemplate(error, ResponseEncoder.encode(Name.root, error)))
          .toArray(ResponseTemplate[]::new);

  private final DnsResponder responder;
  private final ServiceCatalog catalog;
  private final ResponseCache cache;
  private final ResponseConfig settings;
  private final Staleness staleness;
  private final EdnsWriter edns;
  private final DnsCounters counters;
  private final @Nullable ResponseRateLimit rateLimit;

  /** How many answers a client without EDNS is sent by UDP. */
  private final int plainAnswersMax;

  private final PacketSizes packetSizes = new PacketSizes();
  private final SubsetOffset subsetOffset;
  private final boolean recursive;
  private final boolean updatable;
  private final ForwardingWriter forwardingWriter;

  private final DnsQuery query = new DnsQuery();
  private final WireBuffer out = new WireBuffer(UDP_BYTES);
  private final ResponseWriter writer;

  private final HostCache hosts;
  private final ServiceImports imports;

  /** Whether the last message must wait for an upstream resolver. */
  private boolean deferred;

  /** The host names that its response needs; none if the name itself is not ours. */
  private Set<HostQuery> missing = Set.of();

  /** Whether a response may wait for them. */
  private boolean mayDefer = true;

  QueryProcessor(
      DnsResponder responder,
      ServiceCatalog catalog,
      ResponseCache cache,
      DnsConfig config,
      EdnsWriter edns,
      DnsCounters counters,
      @Nullable ResponseRateLimit rateLimit,
      HostCache hosts,
      RandomGenerator random) {
    this.responder = responder;
    this.catalog = catalog;
    this.cache = cache;
    this.settings = config.responses();
    this.plainAnswersMax = settings.udpAnswerLimit();
    this.subsetOffset = new SubsetOffset(config.node().orElse(""));
    this.recursive = !config.recursors().servers().isEmpty();
    this.updatable = !config.updates().keys().isEmpty();
    this.forwardingWriter = new ForwardingWriter(edns);
    this.staleness = new Staleness(catalog, config);
    this.edns = edns;
    this.counters = counters;
    this.rateLimit = rateLimit;
    this.hosts = hosts;
    this.imports = new ServiceImports(catalog);
    this.writer = new ResponseWriter(random);
  }

  /**
   * Answers one message.
   *
   * @param message from its reader index to its writer index; not changed, not released
   * @param client the client's address
   * @param overTcp whether the query arrived over TCP; the response then has a length prefix
   * @param nowEpochMillis wall-clock time, which cookies carry and drains and warm-ups follow
   * @return the response, valid until the next message; null if the query is dropped or deferred:
   *     see {@link #isDeferred}
   */
  @Nullable WireBuffer respond(
      ByteBuf message, InetAddress client, boolean overTcp, long nowEpochMillis) {
    query.read(message, client, overTcp);
    return respond(nowEpochMillis);
  }

  /** The same for a message that came by UDP and lies in a batch. */
  @Nullable WireBuffer respond(
      ByteBuffer memory, int at, int length, InetAddress client, long nowEpochMillis) {
    query.read(memory, at, length, client);
    return respond(nowEpochMillis);
  }

  private @Nullable WireBuffer respond(long nowEpochMillis) {
    (query.overTcp ? counters.tcpQueries : counters.udpQueries).increment();
    deferred = false;
    int rcode = QueryParser.parse(query);
    if (rcode == QueryParser.DROP) {
      counters.dropped.increment();
      return null;
    }
    long nowSeconds = nowEpochMillis / 1_000;
    switch (verdict(nowSeconds)) {
      case DROP -> {
        return null;
      }
      case TRUNCATE -> writeTruncated(nowSeconds);
      case SEND -> {
        boolean valid = rcode == Rcode.NOERROR && query.hasQuestion();
        if (needsKey() && (valid || query.isUpdate())) {
          deferred = true;
        } else if (valid) {
          resolve(nowEpochMillis);
        } else {
          writeError(rcode, nowSeconds);
        }
      }
    }
    return deferred ? null : out;
  }

  /**
   * Whether the last message is to be answered later: by {@link #resume} if host names are {@link
   * #missing} or an import is awaited, else by {@link #relay}.
   */
  boolean isDeferred() {
    return deferred;
  }

  /** Whether the last message, if deferred, is for the {@link UpdateProcessor} instead. */
  boolean needsKey() {
    return updatable && (query.signed || query.isUpdate());
  }

  boolean isUpdate() {
    return query.isUpdate();
  }

  /** The host names that the response to the last message needs. */
  Set<HostQuery> missing() {
    return missing;
  }

  ServiceImports imports() {
    return imports;
  }

  /**
   * Answers a message again, now that more host names are known.
   *
   * @param message the same as before
   * @param mayDefer whether to wait for others that it leads to; if not, they are left out
   * @return null if others are missing
   */
  @Nullable WireBuffer resume(
      ByteBuf message, InetAddress client, boolean overTcp, long nowEpochMillis, boolean mayDefer) {
    query.read(message, client, overTcp);
    QueryParser.parse(query);
    deferred = false;
    this.mayDefer = mayDefer;
    resolve(nowEpochMillis);
    this.mayDefer = true;
    return deferred ? null : out;
  }

  /** The upstream query for the last message. */
  byte[] upstreamQuery() {
    return forwardingWriter.upstreamQuery(query);
  }

  /**
   * Relays a recursor's response, truncated to the client's size limit.
   *
   * @param message the same as before
   * @param found null if no recursor responded
   */
  WireBuffer relay(
      ByteBuf message,
      InetAddress client,
      boolean overTcp,
      long nowEpochMillis,
      @Nullable Message found) {
    query.read(message, client, overTcp);
    QueryParser.parse(query);
    long nowSeconds = nowEpochMillis / 1_000;
    if (found == null) {
      write(ERRORS[Rcode.SERVFAIL], Staleness.NO_REACHABLE_AUTHORITY, 0, nowSeconds);
    } else {
      forwardingWriter.write(query, found, bytesMax(TCP_BYTES_MAX, nowSeconds), nowSeconds, out);
    }
    return out;
  }

  /** Only a response that could be reflected to a victim is limited. */
  private ResponseRateLimit.Verdict verdict(long nowSeconds) {
    if (rateLimit == null
        || query.overTcp
        || ResponseRateLimit.isPrivate(query.client)
        || edns.hasValidCookie(query, nowSeconds)) {
      return ResponseRateLimit.Verdict.SEND;
    }
    ResponseRateLimit.Verdict verdict = rateLimit.count(query.client, nowSeconds);
    if (verdict != ResponseRateLimit.Verdict.SEND) {
      counters.rateLimited.increment();
    }
    return verdict;
  }

  private void writeTruncated(long nowSeconds) {
    writeError(Rcode.NOERROR, nowSeconds);
    out.setU16(2, out.u16At(2) | DnsQuery.FLAG_TC);
  }

  private void resolve(long nowEpochMillis) {
    long nowSeconds = nowEpochMillis / 1_000;
    try {
      respondFrom(catalog.snapshot(), nowEpochMillis);
    } catch (RuntimeException e) {
      // an internal error: fail this query and keep serving others
      if (counters.countFailure(System.nanoTime())) {
        log.error("could not answer a query of type {}", query.type, e);
      }
      writeError(Rcode.SERVFAIL, nowSeconds);
    }
  }

  private void respondFrom(CatalogSnapshot snapshot, long nowEpochMillis) {
    long nowSeconds = nowEpochMillis / 1_000;
    boolean forbidden = staleness.forbids(nowSeconds);
    ResponseTemplate found = template(snapshot, nowEpochMillis);
    if (recursive && isRefusedName(found) && isRecursionDesired()) {
      deferred = true;
      counters.forwarded.increment();
    }
    if (deferred) {
      return;
    }
    if (staleness.isStale() && found.authoritative) {
      counters.stale.increment();
    }
    if (forbidden && found.authoritative) {
      write(ERRORS[Rcode.SERVFAIL], Staleness.NO_REACHABLE_AUTHORITY, 0, nowSeconds);
    } else {
      write(found, staleness.reason(found), (int) snapshot.version(), nowSeconds);
    }
  }

  /** A client without RD is a resolver, and follows aliases by itself. */
  private boolean isRecursionDesired() {
    return (query.flags & DnsQuery.FLAG_RD) != 0;
  }

  private static boolean isRefusedName(ResponseTemplate response) {
    return response.rcode == Rcode.REFUSED
        && response.extendedError == DnsResponse.NOT_AUTHORITATIVE;
  }

  private void writeError(int rcode, long nowSeconds) {
    write(ERRORS[rcode], ERRORS[rcode].extendedError, 0, nowSeconds);
  }

  private ResponseTemplate template(CatalogSnapshot snapshot, long nowEpochMillis) {
    QuerySource source = source(snapshot);
    boolean usual = query.type != Type.ANY && source.isHere();
    ResponseTemplate known = usual ? cache.find(query, snapshot, nowEpochMillis) : null;
    if (known != null) {
      counters.cacheHits.increment();
      return known;
    }
    imports.reset();
    var lookups = new HostLookups(hosts, nowEpochMillis);
    var question =
        new DnsQuestion(
            query.name(), query.type, query.overTcp, source, lookups, imports, nowEpochMillis);
    DnsResponse response = responder.respond(question, snapshot);
    missing = lookups.missing();
    deferred = mayDefer && (imports.isAwaited() || (isRecursionDesired() && !missing.isEmpty()));
    ResponseBlocks blocks = ResponseEncoder.encode(question.name(), response);
    return source.isHere() && !imports.isAwaited()
        ? cache.store(query, response, blocks, snapshot)
        : new ResponseTemplate(response, blocks);
  }

  private QuerySource source(CatalogSnapshot snapshot) {
    if (!responder.dependsOnSource()) {
      return QuerySource.HERE;
    }
    query.subnetScope = query.subnetSource();
    return responder.source(query, snapshot);
  }

  /** REFUSED here means an unsupported request. Names outside the zones have their own reason. */
  private static int reason(int rcode) {
    return switch (rcode) {
      case Rcode.REFUSED, Rcode.NOTIMP -> DnsResponse.NOT_SUPPORTED;
      case Rcode.SERVFAIL -> DnsResponse.OTHER;
      default -> -1;
    };
  }

  /** Builds the response in the reused buffer. */
  private void write(ResponseTemplate response, int extendedError, int serial, long nowSeconds) {
    counters.countResponse(response.rcode);
    int start = query.overTcp ? TCP_LENGTH_BYTES : 0;
    out.truncate(0);
    out.reserve(start + DnsQuery.HEADER_BYTES);
    out.write(query.bytes, DnsQuery.HEADER_BYTES, query.questionBytes());
    int ednsBytes = edns.bytes(query, extendedError);
    int wanted = out.size() - start + response.sectionBytes + ednsBytes;
    int bytesMax = bytesMax(wanted, nowSeconds) - ednsBytes;
    boolean plain = !query.edns && !query.overTcp;
    int answersMax = plain ? Math.min(response.limit, plainAnswersMax) : response.limit;
    if (!writer.write(response, out, start, bytesMax, answersMax, serial)) {
      query.subnetScope = query.subnetSource(); // another client gets other instances
      double offset = subsetOffset.of(query, catalog.snapshot());
      writer.writeSubset(response, out, start, bytesMax, answersMax, offset, serial);
    }
    edns.write(query, response.rcode, extendedError, nowSeconds, out);
    writeHeader(response, start);
    if (query.overTcp) {
      out.setU16(0, out.size() - TCP_LENGTH_BYTES);
    }
  }

  /**
   * The size limit for a response to this client.
   *
   * @param wanted the untruncated size; the path MTU matters only for large responses
   */
  private int bytesMax(int wanted, long nowSeconds) {
    if (query.overTcp) {
      return TCP_BYTES_MAX;
    }
    if (!query.edns) {
      return UDP_BYTES;
    }
    int usual = Math.min(query.udpPayload, settings.udpPayloadMax());
    return wanted <= usual || query.udpPayload == usual
        ? usual
        : packetSizes.payloadMax(query.client, query.udpPayload, usual, nowSeconds);
  }

  private void writeHeader(ResponseTemplate response, int start) {
    boolean cut = writer.isTruncated();
    if (cut) {
      counters.truncated.increment();
    }
    int copied = query.flags & (0x7800 | DnsQuery.FLAG_RD | DnsQuery.FLAG_CD);
    int flags = DnsQuery.FLAG_QR | copied | (response.rcode & 0xf);
    flags |= response.authoritative ? DnsQuery.FLAG_AA : 0;
    flags |= recursive ? DnsQuery.FLAG_RA : 0;
    flags |= cut && settings.truncation() ? DnsQuery.FLAG_TC : 0;
    out.setU16(start, query.id);
    out.setU16(start + 2, flags);
    out.setU16(start + 4, query.hasQuestion() ? 1 : 0);
    out.setU16(start + 6, writer.answers());
    out.setU16(start + 8, writer.authorities());
    out.setU16(start + 10, writer.additionals() + (query.edns ? 1 : 0));
  }
}
