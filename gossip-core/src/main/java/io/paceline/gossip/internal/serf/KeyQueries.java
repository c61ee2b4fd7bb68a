package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.internal.message.KeyResponse;
import io.paceline.gossip.internal.message.SerfMessage.QueryMessage;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends and answers the internal queries that list and change gossip keys. Any process that holds a
 * key may send them, because the Serf protocol has no other authorization.
 *
 * <p>To prevent replay attacks, a change is accepted only if it comes from a member and does not
 * predate the last change or the time this process joined.
 */
final class KeyQueries {
  private static final String NO_KEYS = "Keyring is empty (encryption not enabled)";
  private static final String NO_KEYRING = "No keyring to modify (encryption not enabled)";

  private final @Nullable KeyManager keys;

  private final Queries queries;
  private final MemberDirectory directory;

  /** Changes before this Lamport time are rejected. */
  private long changesFrom;

  private boolean knowsClock;

  /** Creates the handler. {@code keys} is null if gossip is not encrypted. */
  KeyQueries(Queries queries, MemberDirectory directory, @Nullable KeyManager keys) {
    this.queries = queries;
    this.directory = directory;
    this.keys = keys;
  }

  // ---- sending ----

  /*
   * The responses are counted against the alive members. A member that did not respond may still
   * lack the key.
   */

  /**
   * Starts an operation.
   *
   * @param key empty when listing keys
   * @param out called once, when all members have responded or the query times out
   * @throws IllegalArgumentException if too many queries are running; nothing is changed
   */
  void run(long nowNanos, KeyOperation operation, Bytes key, Consumer<KeyringReport> out) {
    queries.ask(
        nowNanos,
        operation.queryName(),
        SerfCodec.encodeKeyRequest(key),
        responses -> out.accept(report(responses)));
  }

  private List<String> unresponsive(Set<String> responded) {
    return directory
        .matching(entry -> !entry.isFailedOrLeft() && !responded.contains(entry.name()))
        .stream()
        .map(MemberEntry::name)
        .toList();
  }

  private KeyringReport report(Map<String, Bytes> responses) {
    Map<String, String> errors = new LinkedHashMap<>();
    Map<String, Integer> keyCounts = new TreeMap<>();
    Map<String, Integer> primaryCounts = new TreeMap<>();
    for (Map.Entry<String, Bytes> each : responses.entrySet()) {
      KeyResponse response = response(each.getValue());
      response.keys().forEach(key -> keyCounts.merge(key, 1, Integer::sum));
      if (!response.primaryKey().isEmpty()) {
        primaryCounts.merge(response.primaryKey(), 1, Integer::sum);
      }
      if (!response.result()) {
        errors.put(each.getKey(), response.message());
      }
    }
    Set<String> responded = responses.keySet();
    return KeyringReport.of(
        List.copyOf(responded), unresponsive(responded), errors, keyCounts, primaryCounts);
  }

  private static KeyResponse response(Bytes payload) {
    try {
      return SerfCodec.decodeKeyResponse(payload);
    } catch (WireFormatException _) {
      return new KeyResponse(false, "malformed response", List.of(), "");
    }
  }

  // ---- responding ----

  /**
   * Restores the query clock from the Lamport time of the last key change. Without this, a full
   * cluster restart would reset every clock, and old changes could not be recognized.
   */
  void start(long nowNanos, LamportClock clock) {
    if (keys != null && clock.witness(nowNanos, keys.changeTime())) {
      changesFrom = clock.time();
    }
  }

  /**
   * Uses the query clock from a seed or the first peer as the cutoff for rejecting old key changes;
   * see {@link Queries#merge}. Later push/pulls don't move the cutoff, because they can arrive
   * ahead of a new, valid query.
   */
  void onPeerClock(long peerTime, boolean joining) {
    if (joining || !knowsClock) {
      changesFrom = Math.max(changesFrom, peerTime);
    }
    knowsClock = true;
  }

  void answer(long nowNanos, QueryMessage query, KeyOperation operation) {
    KeyResponse response =
        operation == KeyOperation.LIST ? list(query) : change(nowNanos, operation, query);
    queries.reply(query, 0, SerfCodec.encodeKeyResponse(response));
  }

  private KeyResponse change(long nowNanos, KeyOperation operation, QueryMessage query) {
    if (keys == null) {
      return refused(NO_KEYRING);
    }
    if (!queries.isMember(query.sourceNode(), query.source())) {
      return refused("the request is not from a member");
    }
    if (query.lTime() < changesFrom) {
      // Share our clock, so that a legitimate sender succeeds when it retries.
      queries.shareClock(nowNanos, query.source());
      return refused("the request is out of date and may be a replay; send it again");
    }
    changesFrom = query.lTime();
    try {
      keys.changeTime(query.lTime());
      apply(keys, operation, SerfCodec.decodeKeyRequest(query.payload()));
      return new KeyResponse(true, "", List.of(), "");
    } catch (WireFormatException _) {
      return refused("malformed key request");
    } catch (IllegalArgumentException e) {
      return refused(String.valueOf(e.getMessage()));
    }
  }

  private static void apply(KeyManager keys, KeyOperation operation, Bytes key) {
    switch (operation) {
      case INSTALL -> keys.install(key);
      case USE -> keys.use(key);
      case REMOVE -> keys.remove(key);
      case LIST -> throw new IllegalStateException("listing keys does not modify the keyring");
    }
  }

  /** Returns all keys, or as many as fit into a response. */
  private KeyResponse list(QueryMessage query) {
    if (keys == null) {
      return refused(NO_KEYS);
    }
    List<String> texts = keys.keys().stream().map(KeyQueries::base64).toList();
    KeyResponse response = new KeyResponse(true, "", texts, texts.getFirst());
    for (int shown = texts.size() - 1; shown > 0 && !fits(query, response); shown--) {
      response =
          new KeyResponse(true, truncated(shown, texts), texts.subList(0, shown), texts.getFirst());
    }
    return response;
  }

  private boolean fits(QueryMessage query, KeyResponse response) {
    return queries.fits(query, SerfCodec.encodeKeyResponse(response));
  }

  private static String truncated(int shown, List<String> texts) {
    return "truncated key list response, showing first " + shown + " of " + texts.size() + " keys";
  }

  private static KeyResponse refused(String message) {
    return new KeyResponse(false, message, List.of(), "");
  }

  private static String base64(Bytes key) {
    return Base64.getEncoder().encodeToString(key.toByteArray());
  }
}
