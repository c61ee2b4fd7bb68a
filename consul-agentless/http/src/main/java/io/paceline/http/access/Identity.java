package io.paceline.http.access;

import com.google.auto.value.AutoValue;
import java.util.Optional;

/** A client as the agent knows it: the name of its token, and its rights. It holds no secret. */
@AutoValue
public abstract class Identity {
  /** Code in the agent's own process, which has every right. */
  public static final Identity IN_PROCESS = ofToken("in-process", Rights.OPERATE);

  /**
   * The user who runs the agent, and so can read its files. No token of a file can have this name.
   */
  public static final Identity OWNER = ofToken("(owner)", Rights.OPERATE);

  Identity() {}

  /** A client that has sent the token of this name. */
  public static Identity ofToken(String name, Rights rights) {
    return new AutoValue_Identity(Optional.of(name), rights);
  }

  /** A client that has sent no token that the agent knows. */
  public static Identity anonymous(Rights rights) {
    return new AutoValue_Identity(Optional.empty(), rights);
  }

  /** Absent for an anonymous client. */
  public abstract Optional<String> tokenName();

  /** What the client is granted. */
  public abstract Rights rights();

  /** Whether the client may use a route that requires this right. */
  public boolean has(Right right) {
    Rights granted = rights();
    return switch (right) {
      case NONE -> true;
      case READ -> granted.operate() || granted.read();
      case REGISTER -> granted.operate() || !granted.services().isEmpty();
      case OPERATE -> granted.operate();
      case KEYS -> granted.operate() && tokenName().isPresent();
    };
  }

  /** The subject of a sentence in the log or in an error. */
  @Override
  public final String toString() {
    return tokenName().map(name -> "token " + name).orElse("a client without a known token");
  }
}
