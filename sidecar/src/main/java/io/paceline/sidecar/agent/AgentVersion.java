package io.paceline.sidecar.agent;

/** The version of this build, from the jar's manifest. */
public final class AgentVersion {
  private AgentVersion() {}

  /**
   * Returns a version such as {@code 0.1.0}, or "dev" if the classes were not loaded from a jar.
   */
  public static String text() {
    String version = AgentVersion.class.getPackage().getImplementationVersion();
    return version == null ? "dev" : version;
  }
}
