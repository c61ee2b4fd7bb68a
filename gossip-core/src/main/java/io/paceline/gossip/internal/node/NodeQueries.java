package io.paceline.gossip.internal.node;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.Subscription;
import io.paceline.common.internal.concurrent.CoalescedTask;
import io.paceline.common.internal.concurrent.ContextLoader;
import io.paceline.common.internal.concurrent.ListenerExecutor;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.cluster.Query;
import io.paceline.gossip.cluster.QueryProgress;
import io.paceline.gossip.cluster.QueryProgress.Finished;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.serf.KeyOperation;
import io.paceline.gossip.internal.serf.ReceivedQuery;
import io.paceline.gossip.internal.serf.RequestRules;
import io.paceline.gossip.internal.transport.NettyDriver;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a node's outgoing queries and dispatches incoming queries to their handlers. Thread-safe.
 */
public final class NodeQueries {
  private static final Logger LOG = LoggerFactory.getLogger(NodeQueries.class);

  /** The maximum number of pending calls per handler. Further queries are dropped. */
  static final int HANDLED_AT_ONCE_MAX = 256;

  private final NettyDriver driver;
  private final NodeEvents events;
  private final RequestRules rules;
  private final AtomicLong tokens = new AtomicLong();

  public NodeQueries(NettyDriver driver, NodeEvents events, RequestRules rules) {
    this.rules = rules;
    this.driver = driver;
    this.events = events;
  }

  public CompletableFuture<Finished> send(QueryRequest request) {
    return send(request, null);
  }

  public CompletableFuture<Finished> send(
      QueryRequest request, Consumer<? super QueryProgress> listener, Executor executor) {
    return send(
        request, new QueryFeed<QueryProgress>(listener, new ListenerExecutor(executor))::offer);
  }

  private CompletableFuture<Finished> send(
      QueryRequest request, @Nullable Consumer<QueryProgress> listener) {
    rules.requireQuery(request, PeerAddress.of(events.state().localMember().address()));
    long token = tokens.incrementAndGet();
    return run(
        new Command.Ask(token, request),
        result -> events.queries().addQuery(token, result, listener));
  }

  public CompletableFuture<KeyringReport> operateKeys(KeyOperation operation, Bytes key) {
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

  public Subscription handle(String name, Consumer<? super Query> handler) {
    QueryFeed<Runnable> serial = new QueryFeed<>(Runnable::run, SharedThreads.EXECUTOR);
    return handle(name, handler, serial::offer);
  }

  public Subscription handle(String name, Consumer<? super Query> handler, Executor executor) {
    RequestRules.requireUnreserved(name);
    requireNonNull(handler, "handler");
    Dispatcher dispatcher = new Dispatcher(name, handler, new ListenerExecutor(executor));
    if (!events.queries().addHandler(name, dispatcher)) {
      throw new IllegalArgumentException("query \"" + name + "\" already has a handler");
    }
    return () -> events.queries().removeHandler(name, dispatcher);
  }

  /** Hands off queries from the engine thread to the handler registered for their name. */
  private final class Dispatcher implements Consumer<ReceivedQuery> {
    private final String name;
    private final Consumer<? super Query> handler;
    private final Executor executor;
    private final ContextLoader subscriber = ContextLoader.capture();
    private final Semaphore room = new Semaphore(HANDLED_AT_ONCE_MAX);

    Dispatcher(String name, Consumer<? super Query> handler, Executor executor) {
      this.name = name;
      this.handler = handler;
      this.executor = executor;
    }

    @Override
    public void accept(ReceivedQuery received) {
      if (!room.tryAcquire()) {
        LOG.debug("handler of query {} is too slow; dropping the query", name);
        return;
      }
      try {
        executor.execute(() -> handle(new Received(received)));
      } catch (RejectedExecutionException e) {
        room.release();
        LOG.warn("executor rejected the handler of query {}; dropping the query", name, e);
      }
    }

    private void handle(Query query) {
      try {
        subscriber.run(() -> handler.accept(query));
      } catch (RuntimeException | Error e) {
        LOG.error("handler of query {} failed; it keeps receiving queries", name, e);
      } finally {
        room.release();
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
    public CompletableFuture<Void> respond(byte[] payload) {
      Bytes copy = Bytes.copyOf(payload);
      rules.requireResponse(copy);
      return driver.command(new Command.Respond(query.number(), copy), () -> null);
    }

    @Override
    public String toString() {
      return "Query[" + name() + " from " + source() + ", " + payload().size() + " bytes]";
    }
  }

  /**
   * Delivers a query's progress events, or a handler's calls, in order. The queue needs no limit of
   * its own, because each member acks and responds only once and pending handler calls are already
   * capped. Thread-safe.
   */
  private static final class QueryFeed<T> {
    private final Consumer<? super T> listener;
    private final CoalescedTask task;
    private final Queue<T> waiting = new ConcurrentLinkedQueue<>();

    QueryFeed(Consumer<? super T> listener, Executor executor) {
      this.listener = requireNonNull(listener, "listener");
      this.task = new CoalescedTask("a query listener", this::deliver, executor);
    }

    void offer(T item) {
      waiting.add(item);
      task.wake();
    }

    private void deliver() {
      while (!waiting.isEmpty()) {
        T item = waiting.remove();
        task.call(() -> listener.accept(item));
      }
    }
  }
}
