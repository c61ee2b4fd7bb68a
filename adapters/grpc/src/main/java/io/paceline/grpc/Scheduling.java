package io.paceline.grpc;

import io.grpc.NameResolver.Args;
import io.grpc.SynchronizationContext;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The channel executors used by a resolver.
 *
 * @param blocking the executor for tasks that may block, such as resolving a host name
 * @param channel the synchronization context for all calls to the channel's listener
 * @param timer the scheduler, used only to hand tasks off to another executor
 */
record Scheduling(
    Executor blocking, SynchronizationContext channel, ScheduledExecutorService timer) {

  static Scheduling of(Args args) {
    // Channels always provide an offload executor, but other callers may not.
    Executor offload = args.getOffloadExecutor();
    return new Scheduling(
        offload == null ? ForkJoinPool.commonPool() : offload,
        args.getSynchronizationContext(),
        args.getScheduledExecutorService());
  }
}
