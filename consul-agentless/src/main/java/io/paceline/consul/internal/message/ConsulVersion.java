package io.paceline.consul.internal.message;

/** The version of Consul that Paceline presents itself as. */
public final class ConsulVersion {
  /** The HTTP API is tested against responses recorded from this version. */
  public static final String REPORTED = "1.22.7";

  private ConsulVersion() {}
}
