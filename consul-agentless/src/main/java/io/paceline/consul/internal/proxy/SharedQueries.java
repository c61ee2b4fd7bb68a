package io.paceline.consul.internal.proxy;

import io.paceline.consul.ConsulException;
import io.paceline.consul.internal.client.Alarm;
import io.paceline.consul.internal.client.ConsulAddress;
import io.paceline.consul.internal.client.Pending;
import io.paceline.consul.internal.client.RelayedResponse;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.consul.internal.client.WatchScheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The blocking queries of the proxy's clients (rule A9). Identical queries share one request, and
 * return together. A client that joins late may therefore get an unchanged response before its wait
 * is over, which Consul's API allows.
 *
 * <p>A query is <em>held</em> by a server if the {@link WatchScheduler} can lend it a watch.
 * Otherwise, or after a failure, it is <em>parked</em> here and polled. A held query runs to its
 * end even if its clients leave, because the server would keep counting an aborted connection.
 *
 * <p>This class is confined to the driver thread.
 */
final class SharedQueries {
  private static final long TICK_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int POLLS_PER_TICK_MIN = 32;

  /** With many parked queries, the polling rate rises so that each has a turn in this time. */
  private static final int TICKS_PER_ROUND = 10;

  /** The limit on concurrent polls, each of which needs a connection. */
  private static final int POLLING_MAX = 4;

  /** The longest pause between two polls of a query while the servers are failing. */
  private static final long BACKOFF_NANOS = Duration.ofSeconds(4).toNanos();

  private final ServerGroup servers;
  private final ConsulProxy proxy;
  private final Alarm tick;

  private final Map<ForwardedRequest, Query> joinable = new HashMap<>();
  private final Set<Query> held = new LinkedHashSet<>();
  // Ordered by the time of the last poll, oldest first.
  private final Set<Query> parked = new LinkedHashSet<>();
  private int polling;
  private int pollsLeft = POLLS_PER_TICK_MIN;

  SharedQueries(ServerGroup servers, ConsulProxy proxy) {
    this.servers = servers;
    this.proxy = proxy;
    this.tick = new Alarm(servers.driver(), this::onTick);
  }

  Pending<RelayedResponse> join(ForwardedRequest request, Duration wait) {
    Query running = joinable.get(request);
    if (running != null) {
      return running.addClient();
    }
    Query query = new Query(request, wait);
    // A consistent read must not get a response that the server produced before the read began.
    if (!request.query().containsKey("consistent")) {
      joinable.put(request, query);
    }
    Pending<RelayedResponse> result = query.addClient();
    tick.setNoLaterThan(TICK_NANOS);
    query.holdOrPark();
    return result;
  }

  /** Ends all queries of a token that the servers no longer know. */
  void refuse(String secret, RelayedResponse refusal) {
    Stream.concat(held.stream(), parked.stream())
        .filter(query -> query.request.secret().equals(secret))
        .toList()
        .forEach(query -> query.answer(refusal));
  }

  private void onTick() {
    if (held.isEmpty() && parked.isEmpty()) {
      return;
    }
    tick.set(TICK_NANOS);
    pollsLeft = Math.max(POLLS_PER_TICK_MIN, parked.size() / TICKS_PER_ROUND);
    List.copyOf(held).forEach(Query::leaveReplacedServer);
    List.copyOf(parked).forEach(Query::onTick);
    if (parked.stream().anyMatch(query -> query.request.readsLocalCatalog())) {
      servers.watches().pollCatalogIndex();
    }
    pollDue();
  }

  private void pollDue() {
    int room = Math.min(pollsLeft, POLLING_MAX - polling);
    parked.stream().filter(query -> query.due).limit(room).toList().forEach(Query::poll);
  }

  /** One blocking query, and the clients that are waiting for it. */
  private final class Query {
    private final ForwardedRequest request;
    private final ForwardedRequest read;
    private final long index;
    private final long endsAt;
    private final Alarm end = new Alarm(servers.driver(), this::finish);
    private final Set<Pending<RelayedResponse>> clients = new LinkedHashSet<>();

    private Pending<RelayedResponse> exchange = Pending.none();
    private Optional<ConsulAddress> probedWhenSent = Optional.empty();
    private Optional<Long> polledIndex = Optional.empty();
    private boolean due;
    private long catalogChangesSeen = servers.watches().catalogChanges();
    // Whether the last request failed, in which case the query is polled until one succeeds.
    private boolean failing;
    private long retryAt;

    Query(ForwardedRequest request, Duration wait) {
      this.request = request;
      this.read = request.without(Set.of("index", "wait"));
      this.index = Long.parseUnsignedLong(request.parameter("index"));
      this.endsAt = servers.nanoTime() + wait.toNanos();
    }

    Pending<RelayedResponse> addClient() {
      Pending<RelayedResponse> client = new Pending<>();
      clients.add(client);
      client.onCancel(
          () -> {
            clients.remove(client);
            if (clients.isEmpty() && !held.contains(this)) {
              complete(none -> {});
            }
          });
      return client;
    }

    void holdOrPark() {
      if (!tryHold()) {
        park();
      }
    }

    private boolean tryHold() {
      Duration left = Duration.ofNanos(endsAt - servers.nanoTime());
      if (failing || left.toMillis() < 1 || !servers.watches().lend()) {
        return false;
      }
      parked.remove(this);
      held.add(this);
      end.cancel();
      probedWhenSent = servers.watches().probed();
      Duration wait = Collections.min(List.of(left, servers.watches().waitMax()));
      long sentAt = servers.nanoTime();
      exchange = proxy.hold(request, wait);
      exchange.onResult(
          response -> {
            boolean timedOut = servers.nanoTime() - sentAt >= wait.toNanos();
            onHeld(response, /* shortened= */ timedOut && wait.compareTo(left) < 0);
          },
          e -> onHoldFailed());
      return true;
    }

    private void onHeld(RelayedResponse response, boolean shortened) {
      if (response.status() >= 500) {
        onHoldFailed();
      } else if (shortened && !hasChanged(response) && !clients.isEmpty()) {
        release();
        holdOrPark();
      } else {
        answer(response);
      }
    }

    /** Falls back to a poll, which tries the other servers and then the last response. */
    private void onHoldFailed() {
      if (clients.isEmpty()) {
        complete(none -> {});
      } else {
        release();
        failing = true;
        retryAt = servers.nanoTime();
        park();
      }
    }

    /** Gives up on a server that the probes have found to be hung or cut off from its leader. */
    void leaveReplacedServer() {
      if (probedWhenSent.isPresent() && !probedWhenSent.equals(servers.watches().probed())) {
        onHoldFailed();
      }
    }

    private void park() {
      parked.add(this);
      end.set(endsAt - servers.nanoTime());
      due = true;
      pollDue();
    }

    void onTick() {
      if (!exchange.isOpen() && !tryHold()) {
        long changes = servers.watches().catalogChanges();
        boolean mayHaveChanged = changes != catalogChangesSeen || !request.readsLocalCatalog();
        due |= failing ? servers.nanoTime() - retryAt >= 0 : mayHaveChanged;
        catalogChangesSeen = changes;
      }
    }

    void poll() {
      due = false;
      parked.remove(this);
      parked.add(this);
      pollsLeft--;
      polling++;
      Pending<RelayedResponse> response = proxy.relay(read);
      exchange = response.fork();
      exchange.onResult(this::onPolled, this::fail);
      response.onResult(any -> onPollEnded(), e -> onPollEnded());
    }

    private void onPollEnded() {
      polling--;
      servers.driver().execute(SharedQueries.this::pollDue);
    }

    private void onPolled(RelayedResponse response) {
      if (hasChanged(response)) {
        answer(response);
      } else {
        response.stream().ifPresent(RelayedResponse.BodyStream::cancel);
        polledIndex = indexOf(response);
        failing = response.headers().containsKey(ConsulProxy.STALE_HEADER);
        retryAt = servers.nanoTime() + servers.random().nextLong(BACKOFF_NANOS);
      }
    }

    /**
     * Returns whether a server would have ended the query with this response. An index that has
     * gone back counts too, because it means that a snapshot was restored.
     */
    private boolean hasChanged(RelayedResponse response) {
      Optional<Long> found = indexOf(response);
      if (found.isEmpty() || (response.status() != 200 && response.status() != 404)) {
        return true;
      }
      // The index of the event list is a hash, so it has no order.
      return request.path().equals("/v1/event/list")
          ? found.get() != index
          : Long.compareUnsigned(found.get(), index) > 0
              || found.get() < polledIndex.orElse(Long.MIN_VALUE);
    }

    /** Ends a parked query whose wait is over. */
    private void finish() {
      release();
      exchange = proxy.relay(read);
      exchange.onResult(this::answer, this::fail);
    }

    private void answer(RelayedResponse response) {
      if (response.stream().isEmpty() || clients.size() == 1) {
        complete(client -> client.complete(response));
        return;
      }
      // A stream has only one consumer, so each client must read the result for itself.
      response.stream().get().cancel();
      complete(
          client -> {
            Pending<RelayedResponse> own = proxy.relay(read);
            client.onCancel(own::cancel);
            own.onResult(client::complete, client::fail);
          });
    }

    private void fail(ConsulException e) {
      complete(client -> client.fail(e));
    }

    private void complete(Consumer<Pending<RelayedResponse>> notification) {
      joinable.remove(request, this);
      release();
      List.copyOf(clients).forEach(notification);
    }

    private void release() {
      exchange.cancel();
      end.cancel();
      parked.remove(this);
      if (held.remove(this)) {
        servers.watches().takeBack();
      }
    }
  }

  private static Optional<Long> indexOf(RelayedResponse response) {
    try {
      return Optional.ofNullable(response.headers().get("X-Consul-Index"))
          .map(Long::parseUnsignedLong);
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }
}
