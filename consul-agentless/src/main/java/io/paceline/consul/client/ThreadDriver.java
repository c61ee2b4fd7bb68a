package io.paceline.consul.client;

import io.paceline.catalog.Subscription;
import io.paceline.concurrent.LoggingScheduler;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.concurrent.SharedThreads;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.status.ConsulException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Runs the engines on a thread of its own, with the real clock and the real network. */
final class ThreadDriver implements ConsulDriver {
  private final ConsulTransport transport;
  private final LongSupplier nanoTime;
  private final RandomGenerator random;
  private final LoggingScheduler thread = new LoggingScheduler(new OwnedThreads("paceline-consul"));

  ThreadDriver(ConsulTransport transport, LongSupplier nanoTime, RandomGenerator random) {
    this.transport = transport;
    this.nanoTime = nanoTime;
    this.random = random;
    thread.setRemoveOnCancelPolicy(true);
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
  }

  @Override
  public long nanoTime() {
    return nanoTime.getAsLong();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(task);
  }

  @Override
  public Subscription schedule(long delayNanos, Runnable task) {
    Future<?> timer = thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  @Override
  public Pending<ConsulResponse> send(ConsulAddress server, ConsulRequest request) {
    Pending<ConsulResponse> result = new Pending<>();
    if (transport instanceof HttpTransport http) {
      CompletableFuture<ConsulResponse> response = http.fetch(server, request);
      result.onCancel(() -> response.cancel(false));
      response.whenComplete(
          (received, failure) -> {
            if (failure == null) {
              execute(() -> result.complete(received));
            } else if (failure instanceof ConsulException e) { // and not cancelled
              execute(() -> result.fail(e));
            }
          });
      return result;
    }
    Cancellation cancellation = new Cancellation();
    result.onCancel(cancellation::cancel);
    SharedThreads.EXECUTOR.execute(
        () -> {
          try {
            ConsulResponse response = transport.execute(server, request, cancellation);
            execute(() -> result.complete(response));
          } catch (ConsulException e) {
            execute(() -> result.fail(e));
          }
        });
    return result;
  }

  @Override
  public Pending<List<String>> resolve(String host) {
    Pending<List<String>> result = new Pending<>();
    SharedThreads.EXECUTOR.execute(
        () -> {
          List<String> addresses = lookUp(host);
          execute(() -> result.complete(addresses));
        });
    return result;
  }

  private static List<String> lookUp(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host)).map(InetAddress::getHostAddress).toList();
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  @Override
  public void close() {
    thread.shutdown();
    transport.close();
  }
}
