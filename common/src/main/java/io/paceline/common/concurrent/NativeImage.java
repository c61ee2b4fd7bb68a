package io.paceline.common.concurrent;

/** Tells a GraalVM native image from a JVM, without a dependency on GraalVM's SDK. */
public final class NativeImage {
  /**
   * Whether this program is a native image. GraalVM initializes this class while it builds the
   * image, and so leaves out the code that only a JVM would run.
   */
  public static final boolean IS_RUNNING =
      System.getProperty("org.graalvm.nativeimage.imagecode") != null;

  private NativeImage() {}
}
