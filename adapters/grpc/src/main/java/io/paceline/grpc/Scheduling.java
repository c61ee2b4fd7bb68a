package io.paceline.grpc;

import io.grpc.NameResolver.Args;
import io.grpc.SynchronizationContext;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The channel's executors, on which a resolver runs.
 *
 * @param blocking the executor for tasks that may block, such as resolving a host name
 * @param channel the only context in which the channel's listener may be called
 * @param timer the scheduler, which only passes tasks to another executor
 */
record Scheduling(
    Executor blocking, SynchronizationContext channel, ScheduledExecutorService timer) {

  static Scheduling of(Args args) {
    // Channels always provide one, but other callers may not.
    Executor offload = args.getOffloadExecutor();
    return new Scheduling(
        offload == null ? ForkJoinPool.commonPool() : offload,
        args.getSynchronizationContext(),
        args.getScheduledExecutorService());
  }
}
