package io.paceline.http.internal.access;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.hash.Sha256;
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
    return new AutoValue_Identity(Optional.of(name), permissions, Optional.empty());
  }

  /** Returns the identity of a client without a recognized token. */
  public static Identity anonymous(Permissions permissions) {
    return new AutoValue_Identity(Optional.empty(), permissions, Optional.empty());
  }

  /** Returns the token name, or empty for an anonymous client. */
  public abstract Optional<String> tokenName();

  /** Returns the client's permissions. */
  public abstract Permissions permissions();

  abstract Optional<String> consulFingerprint();

  /**
   * Returns a copy for the audit log, which names the client's Consul token by the first 12 digits
   * of its SHA-256 hash.
   */
  public Identity withConsulToken(String secret) {
    String fingerprint = Sha256.hex(secret).substring(0, 12);
    return new AutoValue_Identity(tokenName(), permissions(), Optional.of(fingerprint));
  }

  /** Returns whether the client has the given permission. */
  public boolean has(Permission permission) {
    Permissions granted = permissions();
    return switch (permission) {
      case NONE -> true;
      case READ -> granted.mayRead();
      case REGISTER -> granted.operate() || !granted.services().isEmpty();
      case OPERATE -> granted.operate();
      case KEYS -> granted.operate() && tokenName().isPresent();
    };
  }

  /** Names the client by its tokens, if it has any. */
  public String name() {
    return tokenName().map(name -> "token " + name).orElse("a client")
        + consulFingerprint().map(hash -> " with the Consul token sha256:" + hash).orElse("");
  }

  /** Describes the client in a denial, where a missing token is the likely cause. */
  @Override
  public final String toString() {
    boolean hasToken = tokenName().isPresent() || consulFingerprint().isPresent();
    return hasToken ? name() : name() + " without a known Paceline token";
  }
}
