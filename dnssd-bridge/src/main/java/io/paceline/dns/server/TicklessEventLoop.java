package io.paceline.dns.server;

import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.ThreadFactory;

/**
 * An event loop that waits without a timeout while no task is scheduled. The default loop waits for
 * one second, so the kernel starts and cancels a timer between any two queries. Needs Netty 4.2.
 */
final class TicklessEventLoop extends SingleThreadIoEventLoop {
  private TicklessEventLoop(ThreadFactory threads, IoHandlerFactory io) {
    super(null, threads, io);
  }

  static EventLoop epoll(ThreadFactory threads) {
    return new TicklessEventLoop(threads, EpollIoHandler.newFactory());
  }

  static EventLoop nio(ThreadFactory threads) {
    return new TicklessEventLoop(threads, NioIoHandler.newFactory());
  }

  @Override
  protected long deadlineNanos() {
    return nextScheduledTaskDeadlineNanos();
  }

  /**
   * Closes the sockets, which Netty 4.2 leaves open if shutdown begins during a task. Gossip uses a
   * shutdown hook instead, because it also runs on Netty 4.1. A hook runs only once, so it would
   * miss a connection that another loop hands over later.
   */
  @Override
  protected boolean confirmShutdown() {
    if (!isShuttingDown()) {
      return false;
    }
    ioHandler().prepareToDestroy();
    return super.confirmShutdown();
  }
}
