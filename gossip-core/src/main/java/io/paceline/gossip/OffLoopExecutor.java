package io.paceline.gossip;

import static java.util.Objects.requireNonNull;

import io.paceline.concurrent.SharedThreads;
import io.paceline.gossip.netty.NettyDriver;
import java.util.concurrent.Executor;

/**
 * Keeps a user's tasks off the event loops. If the executor runs a task on one, the task moves to a
 * shared thread. The executor's {@code execute} is still called on the engine's thread, so it must
 * not block.
 */
record OffLoopExecutor(NettyDriver driver, Executor executor) implements Executor {
  OffLoopExecutor {
    requireNonNull(executor, "executor");
  }

  @Override
  public void execute(Runnable task) {
    executor.execute(
        () -> {
          if (driver.isLoopThread()) {
            SharedThreads.EXECUTOR.execute(task);
          } else {
            task.run();
          }
        });
  }
}
