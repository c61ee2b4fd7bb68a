package io.paceline.gossip.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.QueryProgress;
import io.paceline.gossip.cluster.QueryProgress.Finished;
import io.paceline.gossip.cluster.QueryProgress.Responded;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.message.KeyRequest;
import io.paceline.gossip.message.KeyResponse;
import io.paceline.gossip.message.QueryMessage;
import io.paceline.gossip.wire.SerfCodec;
import io.paceline.gossip.wire.WireFormatException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes or lists the keys of the whole cluster by an internal query, and counts the responses
 * against the alive members. A member that did not respond may still lack the key.
 */
final class KeyOperations {
  private final Queries queries;
  private final MemberDirectory directory;

  KeyOperations(Queries queries, MemberDirectory directory) {
    this.queries = queries;
    this.directory = directory;
  }

  /**
   * Starts an operation.
   *
   * @param key empty for a listing
   * @param out called once, when all members have responded or the query times out
   * @throws IllegalArgumentException if too many queries run; nothing is changed
   */
  void run(long nowNanos, KeyOperation operation, Bytes key, Consumer<KeyResponses> out) {
    QueryRequest request =
        QueryRequest.builder(operation.queryName())
            .payload(SerfCodec.encodeKeyRequest(new KeyRequest(key)))
            .ack(false)
            .build();
    Tally tally = new Tally(directory.up(), out);
    tally.begun(nowNanos, queries.ask(nowNanos, request, tally));
  }

  private final class Tally implements OutgoingQueries.Listener {
    private final int membersUp;
    private final Consumer<KeyResponses> out;
    private final Set<String> answered = new LinkedHashSet<>();
    private @Nullable QueryMessage query;

    Tally(int membersUp, Consumer<KeyResponses> out) {
      this.membersUp = membersUp;
      this.out = out;
    }

    /** The local response arrives before this method is called. */
    void begun(long nowNanos, QueryMessage begun) {
      query = begun;
      finishIfAll(nowNanos);
    }

    @Override
    public void onProgress(long nowNanos, QueryProgress progress) {
      if (progress instanceof Responded answer) {
        answered.add(answer.from());
        finishIfAll(nowNanos);
      } else if (progress instanceof Finished finished) {
        out.accept(new KeyResponses(responses(finished.responses()), silent(answered)));
      }
    }

    private void finishIfAll(long nowNanos) {
      if (query != null && answered.size() >= membersUp) {
        queries.finish(nowNanos, query);
      }
    }
  }

  private List<String> silent(Set<String> answered) {
    return directory
        .matching(entry -> !entry.isFailedOrLeft() && !answered.contains(entry.name()))
        .stream()
        .map(MemberEntry::name)
        .toList();
  }

  private static Map<String, KeyResponse> responses(Map<String, Bytes> answers) {
    Map<String, KeyResponse> responses = new LinkedHashMap<>();
    answers.forEach((from, payload) -> responses.put(from, response(payload)));
    return responses;
  }

  private static KeyResponse response(Bytes payload) {
    try {
      return SerfCodec.decodeKeyResponse(payload);
    } catch (WireFormatException e) {
      return new KeyResponse(false, "malformed response", List.of(), "");
    }
  }
}
