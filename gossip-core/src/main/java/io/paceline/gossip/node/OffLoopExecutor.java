package io.paceline.gossip.node;

import static java.util.Objects.requireNonNull;

import io.paceline.concurrent.SharedThreads;
import io.paceline.gossip.transport.NettyDriver;
import java.util.concurrent.Executor;

/**
 * Keeps a user's tasks off the event loops. If the executor runs a task on one, the task moves to a
 * shared thread. The executor's {@code execute} is still called on the engine's thread, so it must
 * not block.
 */
public record OffLoopExecutor(NettyDriver driver, Executor executor) implements Executor {
  public OffLoopExecutor {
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
