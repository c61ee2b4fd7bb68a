package io.paceline.dns.internal.server;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import io.paceline.common.internal.concurrent.Unloading;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Linux system calls that neither the JDK nor Netty exposes, bound through JNA when it is available
 * (ADR 8). Pointers are passed as longs to avoid allocation. Stateless.
 */
final class LinuxCalls {
  private static final Logger log = LoggerFactory.getLogger(LinuxCalls.class);

  private static final boolean IS_X86_64 = System.getProperty("os.arch").equals("amd64");
  private static final boolean IS_AARCH64 = System.getProperty("os.arch").equals("aarch64");

  private static final int MSG_DONTWAIT = 0x40;

  // These are invoked by system call number because glibc has no wrappers for them before 2.41.
  private static final long SYS_SCHED_SETATTR = IS_X86_64 ? 314 : 274;
  private static final long SYS_SCHED_GETATTR = IS_X86_64 ? 315 : 275;

  // The size of struct sched_attr and the offsets of the two fields we use.
  private static final int SCHED_ATTR_BYTES = 48;
  private static final int SCHED_POLICY = 4;
  private static final int SCHED_RUNTIME = 24;

  private static final int SCHED_OTHER = 0;
  private static final long SHORTEST_SLICE_NANOS = 100_000;

  /**
   * Whether JNA is usable. JNA is not used if the application can be undeployed, because its
   * cleaner thread would leak the class loader (ADR 20).
   */
  private static final boolean ARE_AVAILABLE =
      (IS_X86_64 || IS_AARCH64) && !Unloading.isPossible() && bind();

  private LinuxCalls() {}

  /** Returns whether the other methods may be called. Call this only on Linux. */
  static boolean areAvailable() {
    return ARE_AVAILABLE;
  }

  /**
   * Receives pending datagrams without blocking.
   *
   * @param messages address of an array of struct mmsghdr
   * @return the number received, or -1 if there are none or the socket had an error (now cleared)
   */
  static int receive(int fd, long messages, int count) {
    return recvmmsg(fd, messages, count, MSG_DONTWAIT, 0);
  }

  /**
   * Sends datagrams without blocking.
   *
   * @return the number of datagrams sent, or -1 if the kernel rejected the first one
   */
  static int send(int fd, long messages, int count) {
    return sendmmsg(fd, messages, count, MSG_DONTWAIT);
  }

  /**
   * Requests short time slices, so that the calling thread can preempt others (such as JIT compiler
   * threads) when it wakes up. Does not change its CPU share or require privileges. Has no effect
   * before Linux 6.12.
   */
  static void requestShortTimeSlices() {
    ByteBuffer attributes = ByteBuffer.allocate(SCHED_ATTR_BYTES).order(ByteOrder.nativeOrder());
    if (syscall(SYS_SCHED_GETATTR, 0, attributes.array(), SCHED_ATTR_BYTES, 0) == 0
        && attributes.getInt(SCHED_POLICY) == SCHED_OTHER) {
      attributes.putLong(SCHED_RUNTIME, SHORTEST_SLICE_NANOS);
      syscall(SYS_SCHED_SETATTR, 0, attributes.array(), 0, 0);
    }
  }

  /** Duplicates a file descriptor. Returns -1 if the process has run out of descriptors. */
  static native int dup(int fd);

  private static native int recvmmsg(int fd, long messages, int count, int flags, long timeout);

  private static native int sendmmsg(int fd, long messages, int count, int flags);

  private static native long syscall(long number, long a, byte[] b, long c, long d);

  private static boolean bind() {
    try {
      Native.register(LinuxCalls.class, NativeLibrary.getProcess());
      return true;
    } catch (LinkageError e) {
      log.debug("could not load JNA; falling back to Netty for DNS datagrams: {}", e.toString());
      return false;
    }
  }
}
