package io.paceline.gossip.internal.replication;

import static java.util.stream.Collectors.toSet;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.gossip.internal.replication.CatalogMessage.Fetch;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ObjLongConsumer;

/**
 * Tracks in-flight fetches of log pages from peers. Because the fetching node opens the stream, it
 * always knows whether a transfer is still running, however slow the network is. A log that is
 * being transferred is not fetched again unless the sending peer appears to have failed.
 */
final class PageFetches {
  /** The maximum number of concurrent fetches. Excess fetches are retried after the next digest. */
  private static final int MAX_CONCURRENT_FETCHES = 16;

  private record Running(String peer, Set<String> owners) {}

  private final String localName;
  private final PeerTable peers;
  private final CatalogTransmitter transmitter;
  private final ObjLongConsumer<Bytes> onPage;
  private final List<Running> running = new ArrayList<>();

  PageFetches(
      String localName,
      PeerTable peers,
      CatalogTransmitter transmitter,
      ObjLongConsumer<Bytes> onPage) {
    this.localName = localName;
    this.peers = peers;
    this.transmitter = transmitter;
    this.onPage = onPage;
  }

  /** Fetches changes newer than the given states, skipping logs that are already being fetched. */
  void fetch(CatalogPeer peer, List<LogState> states) {
    List<LogState> wanted =
        states.stream()
            .filter(
                state -> peers.capable(state.owner()) != null && !isFetching(state.owner(), peer))
            .toList();
    if (wanted.isEmpty() || running.size() >= MAX_CONCURRENT_FETCHES) {
      return;
    }
    Running fetch = new Running(peer.name(), wanted.stream().map(LogState::owner).collect(toSet()));
    running.add(fetch);
    transmitter.exchange(
        peer,
        new Fetch(localName, wanted),
        (page, now) -> {
          running.remove(fetch);
          if (!page.isEmpty()) {
            onPage.accept(page, now);
          }
        });
  }

  /**
   * Returns whether an in-flight fetch makes it unnecessary to fetch the owner's log from the given
   * peer.
   */
  boolean isFetching(String owner, CatalogPeer peer) {
    boolean mayTakeOver = peer.suspicion() == SuspicionLevel.NONE;
    return running.stream()
        .anyMatch(fetch -> fetch.owners.contains(owner) && (isHealthy(fetch) || !mayTakeOver));
  }

  /** Returns whether any fetch from a healthy peer is in progress. */
  boolean isAnyRunning() {
    return running.stream().anyMatch(this::isHealthy);
  }

  private boolean isHealthy(Running fetch) {
    CatalogPeer peer = peers.capable(fetch.peer);
    return peer != null && peer.suspicion() == SuspicionLevel.NONE;
  }
}
