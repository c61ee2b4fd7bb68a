package io.paceline.dns;

import java.lang.invoke.MethodHandle;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.nio.ByteOrder;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Linux's system calls for many datagrams at once, by the foreign function API that the JDK has
 * from 22 on. Pointers are numbers here, so that a call has primitive arguments only and compiles
 * on a JDK without that API; it is looked for by reflection, once. Stateless.
 */
@SuppressWarnings("NullAway") // callers check areAvailable() first
final class LinuxCalls {
  private static final Logger log = LoggerFactory.getLogger(LinuxCalls.class);

  private static final int MSG_DONTWAIT = 0x40;
  private static final int FIRST_JDK = 22;

  // int recvmmsg(int fd, struct mmsghdr *msgvec, unsigned int vlen, int flags, struct timespec *)
  private static final @Nullable MethodHandle RECVMMSG =
      find("recvmmsg", int.class, long.class, int.class, int.class, long.class);

  // int sendmmsg(int fd, struct mmsghdr *msgvec, unsigned int vlen, int flags)
  private static final @Nullable MethodHandle SENDMMSG =
      find("sendmmsg", int.class, long.class, int.class, int.class);

  // int dup(int fd)
  private static final @Nullable MethodHandle DUP = find("dup", int.class);

  private LinuxCalls() {}

  /** Whether all of them can be called: else none may be. */
  static boolean areAvailable() {
    return RECVMMSG != null && SENDMMSG != null && DUP != null;
  }

  /**
   * Receives what is there, without waiting.
   *
   * @param messages address of an array of struct mmsghdr
   * @return how many came; -1 if there is none, or an error of the socket that this took off it
   */
  static int receive(int fd, long messages, int count) {
    try {
      return (int) RECVMMSG.invokeExact(fd, messages, count, MSG_DONTWAIT, 0L);
    } catch (Throwable e) {
      throw neverThrown(e);
    }
  }

  /**
   * Sends, without waiting.
   *
   * @return how many the kernel took; -1 if it refused the first one
   */
  static int send(int fd, long messages, int count) {
    try {
      return (int) SENDMMSG.invokeExact(fd, messages, count, MSG_DONTWAIT);
    } catch (Throwable e) {
      throw neverThrown(e);
    }
  }

  /** A second descriptor of the same file; -1 if the process has too many. */
  static int duplicate(int fd) {
    try {
      return (int) DUP.invokeExact(fd);
    } catch (Throwable e) {
      throw neverThrown(e);
    }
  }

  private static AssertionError neverThrown(Throwable e) {
    return new AssertionError("a system call does not throw", e);
  }

  /** Null where the JDK is too old, or may not call native code without a warning. */
  private static @Nullable MethodHandle find(String name, Class<?>... parameters) {
    if (Runtime.version().feature() < FIRST_JDK || !isLinux64()) {
      return null;
    }
    try {
      Method enabled = Module.class.getMethod("isNativeAccessEnabled");
      if (!(boolean) enabled.invoke(LinuxCalls.class.getModule())) {
        return null;
      }
      return link(name, parameters);
    } catch (ReflectiveOperationException | RuntimeException e) {
      log.debug("could not call {}", name, e);
      return null;
    }
  }

  /** The layout of struct mmsghdr in {@link DatagramBatch} is that of 64 bits, little-endian. */
  private static boolean isLinux64() {
    return System.getProperty("os.name").toLowerCase(Locale.ROOT).startsWith("linux")
        && System.getProperty("os.arch").endsWith("64")
        && ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
  }

  /** What {@code Linker.nativeLinker().downcallHandle(…)} says in source for JDK 22. */
  private static MethodHandle link(String name, Class<?>... parameters)
      throws ReflectiveOperationException {
    Class<?> linkerType = foreign("Linker");
    Class<?> layoutType = foreign("MemoryLayout");
    Class<?> descriptorType = foreign("FunctionDescriptor");
    Class<?> optionsType = foreign("Linker$Option").arrayType();

    Object linker = linkerType.getMethod("nativeLinker").invoke(null);
    Object lookup = linkerType.getMethod("defaultLookup").invoke(linker);
    Method find = foreign("SymbolLookup").getMethod("find", String.class);
    Object symbol = ((Optional<?>) find.invoke(lookup, name)).orElseThrow();

    Object layouts = Array.newInstance(layoutType, parameters.length);
    for (int i = 0; i < parameters.length; i++) {
      Array.set(layouts, i, layout(parameters[i]));
    }
    Object descriptor =
        descriptorType
            .getMethod("of", layoutType, layouts.getClass())
            .invoke(null, layout(int.class), layouts);
    return (MethodHandle)
        linkerType
            .getMethod("downcallHandle", foreign("MemorySegment"), descriptorType, optionsType)
            .invoke(linker, symbol, descriptor, Array.newInstance(foreign("Linker$Option"), 0));
  }

  private static Object layout(Class<?> type) throws ReflectiveOperationException {
    String name = "JAVA_" + type.getName().toUpperCase(Locale.ROOT);
    return foreign("ValueLayout").getField(name).get(null);
  }

  private static Class<?> foreign(String name) throws ClassNotFoundException {
    return Class.forName("java.lang.foreign." + name);
  }
}
