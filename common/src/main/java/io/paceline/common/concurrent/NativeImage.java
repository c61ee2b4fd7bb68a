package io.paceline.common.concurrent;

/** Detects a GraalVM native image without depending on the GraalVM SDK. */
public final class NativeImage {
  /**
   * Whether this program is a native image. GraalVM initializes this class while it builds the
   * image, and so leaves out the code that only a JVM would run.
   */
  public static final boolean IS_RUNNING =
      System.getProperty("org.graalvm.nativeimage.imagecode") != null;

  private NativeImage() {}
}
