package io.paceline.http.internal.access;

import com.google.auto.value.AutoValue;
import java.util.Optional;

/** A client's token name and permissions. It never contains the token's secret. */
@AutoValue
public abstract class Identity {
  /** The identity of code in the agent's own process, which has all permissions. */
  public static final Identity IN_PROCESS = ofToken("in-process", Permissions.OPERATE);

  /**
   * The identity of the OS user that runs the agent and can read its files. Token files don't allow
   * this name, so it cannot clash with a configured token.
   */
  public static final Identity OWNER = ofToken("(owner)", Permissions.OPERATE);

  Identity() {}

  /** Returns the identity of a client that presented the named token. */
  public static Identity ofToken(String name, Permissions permissions) {
    return new AutoValue_Identity(Optional.of(name), permissions);
  }

  /** Returns the identity of a client without a recognized token. */
  public static Identity anonymous(Permissions permissions) {
    return new AutoValue_Identity(Optional.empty(), permissions);
  }

  /** Returns the token name, or empty for an anonymous client. */
  public abstract Optional<String> tokenName();

  /** Returns the client's permissions. */
  public abstract Permissions permissions();

  /** Returns whether the client has the given permission. */
  public boolean has(Permission permission) {
    Permissions granted = permissions();
    return switch (permission) {
      case NONE -> true;
      case READ -> granted.operate() || granted.read();
      case REGISTER -> granted.operate() || !granted.services().isEmpty();
      case OPERATE -> granted.operate();
      case KEYS -> granted.operate() && tokenName().isPresent();
    };
  }

  /** Describes the client for log and error messages. */
  @Override
  public final String toString() {
    return tokenName().map(name -> "token " + name).orElse("a client without a known token");
  }
}
