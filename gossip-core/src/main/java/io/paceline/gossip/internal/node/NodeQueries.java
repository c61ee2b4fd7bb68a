package io.paceline.gossip.internal.node;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.Subscription;
import io.paceline.common.internal.concurrent.CoalescedTask;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.cluster.Query;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.cluster.QueryResult;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.serf.KeyOperation;
import io.paceline.gossip.internal.serf.ReceivedQuery;
import io.paceline.gossip.internal.serf.RequestRules;
import io.paceline.gossip.internal.transport.NettyDriver;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a node's outgoing queries and dispatches incoming queries to their handlers. Thread-safe.
 */
final class NodeQueries {
  private static final Logger LOG = LoggerFactory.getLogger(NodeQueries.class);

  /** The maximum number of pending calls per handler. Further queries are dropped. */
  static final int HANDLED_AT_ONCE_MAX = 256;

  private final NettyDriver driver;
  private final NodeEvents events;
  private final RequestRules rules;
  private final AtomicLong tokens = new AtomicLong();

  NodeQueries(NettyDriver driver, NodeEvents events, RequestRules rules) {
    this.rules = rules;
    this.driver = driver;
    this.events = events;
  }

  CompletableFuture<QueryResult> send(QueryRequest request) {
    rules.requireQuery(request, PeerAddress.of(events.state().localMember().address()));
    long token = tokens.incrementAndGet();
    return run(new Command.Ask(token, request), result -> events.queries().addQuery(token, result));
  }

  CompletableFuture<KeyringReport> operateKeys(KeyOperation operation, Bytes key) {
    long token = tokens.incrementAndGet();
    return run(
        new Command.OperateKeys(token, operation, key),
        result -> events.queries().addKeyOperation(token, result));
  }

  /**
   * Executes a command, and starts tracking its result as soon as the engine has accepted the
   * command.
   */
  private <T> CompletableFuture<T> run(Command command, Consumer<CompletableFuture<T>> track) {
    CompletableFuture<T> result = new CompletableFuture<>();
    return driver
        .command(
            command,
            () -> {
              track.accept(result);
              return result;
            })
        .thenCompose(tracked -> tracked);
  }

  Subscription handle(String name, Consumer<? super Query> handler) {
    RequestRules.requireUnreserved(name);
    requireNonNull(handler, "handler");
    Dispatcher dispatcher = new Dispatcher(name, handler);
    if (!events.queries().addHandler(name, dispatcher)) {
      throw new IllegalArgumentException("query \"" + name + "\" already has a handler");
    }
    return () -> {
      events.queries().removeHandler(name, dispatcher);
      dispatcher.task.close();
    };
  }

  /** Hands off queries from the engine thread to the handler registered for their name. */
  private final class Dispatcher implements Consumer<ReceivedQuery> {
    private final String name;
    private final Consumer<? super Query> handler;
    private final CoalescedTask task;
    private final Queue<Query> waiting = new LinkedBlockingQueue<>(HANDLED_AT_ONCE_MAX);

    Dispatcher(String name, Consumer<? super Query> handler) {
      this.name = name;
      this.handler = handler;
      this.task =
          new CoalescedTask("handler of query " + name, this::handle, SharedThreads.EXECUTOR);
    }

    @Override
    public void accept(ReceivedQuery received) {
      if (waiting.offer(new Received(received))) {
        task.wake();
      } else {
        LOG.debug("handler of query {} is too slow; dropping the query", name);
      }
    }

    private void handle() {
      while (!waiting.isEmpty()) {
        Query query = waiting.remove();
        task.call(() -> handler.accept(query));
      }
    }
  }

  private final class Received implements Query {
    private final ReceivedQuery query;

    Received(ReceivedQuery query) {
      this.query = query;
    }

    @Override
    public String name() {
      return query.name();
    }

    @Override
    public Bytes payload() {
      return query.payload();
    }

    @Override
    public String source() {
      return query.source();
    }

    @Override
    public Duration timeLeft() {
      return Duration.ofNanos(Math.max(0, query.deadlineNanos() - System.nanoTime()));
    }

    @Override
    public CompletableFuture<Void> respond(Bytes payload) {
      rules.requireResponse(payload);
      return driver.command(new Command.Respond(query.number(), payload), () -> null);
    }

    @Override
    public String toString() {
      return "Query[" + name() + " from " + source() + ", " + payload().size() + " bytes]";
    }
  }
}
