package io.paceline.service.internal;

/** Replaces {@code requires re2j}, because RE2/J declares no module name (ADR 54). */
public final class Re2jModule {
  private Re2jModule() {}

  /**
   * Lets this module read RE2/J, on the class path or the module path. Idempotent.
   *
   * @throws IllegalStateException if RE2/J is missing
   */
  public static void require() {
    try {
      Class<?> pattern = Class.forName("com.google.re2j.Pattern");
      Re2jModule.class.getModule().addReads(pattern.getModule());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(
          "could not load RE2/J; put it on the class path, or pass --add-modules re2j", e);
    }
  }
}
