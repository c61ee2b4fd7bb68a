package io.paceline.common.internal.validation;

/**
 * Decides whether a library may use Netty's epoll transport instead of NIO. Loading its native code
 * makes the JVM warn unless the application has enabled native access, and a library must not cause
 * that warning. Thread-safe.
 */
public final class NativeAccess {
  private NativeAccess() {}

  /** Returns whether the application lets Netty load native code. */
  public static boolean isEnabledForNetty() {
    try {
      // On the module path, the permission belongs to the module that loads the code.
      return RequiredLibraries.load("io.netty.util.NetUtil").getModule().isNativeAccessEnabled();
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("Netty is missing from the class path", e);
    }
  }
}
