package io.paceline.common.internal.concurrent;

/** Detects a GraalVM native image without depending on the GraalVM SDK. */
public final class NativeImage {
  /**
   * True when running as a native image. GraalVM initializes this class at build time, which lets
   * it eliminate JVM-only code.
   */
  public static final boolean IS_RUNNING =
      System.getProperty("org.graalvm.nativeimage.imagecode") != null;

  private NativeImage() {}
}
