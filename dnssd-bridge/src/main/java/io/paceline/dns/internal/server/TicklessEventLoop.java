package io.paceline.dns.internal.server;

import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.ThreadFactory;

/**
 * An event loop that blocks without a timeout when no task is scheduled. Netty's default loop uses
 * a one-second timeout, forcing the kernel to set and cancel a timer between queries. Requires
 * Netty 4.2.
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
   * Closes the sockets, because Netty 4.2 leaves them open if shutdown begins during a task. The
   * gossip module uses a shutdown hook for this, since it must also run on Netty 4.1. That would
   * not work here, because a hook runs only once and would miss connections handed over later by
   * another loop.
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
