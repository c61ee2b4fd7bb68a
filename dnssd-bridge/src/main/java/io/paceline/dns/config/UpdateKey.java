package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.Names;
import io.paceline.dns.records.ServiceType;
import java.util.List;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.xbill.DNS.Name;
import org.xbill.DNS.TextParseException;

/**
 * A TSIG key for HMAC-SHA256 (RFC 8945), and the services that it may register and deregister.
 * Immutable. {@link #toString} omits the secret.
 */
@AutoValue
public abstract class UpdateKey {
  private static final int SECRET_BYTES_MIN = 16;

  UpdateKey() {}

  /**
   * Creates a key for the given services.
   *
   * @param name the key's name, which is a domain name as clients send it
   * @param secret the secret of at least 16 bytes. The array is copied
   * @param services at least one pattern: a name such as {@code web}, a prefix such as {@code
   *     web*}, or {@code *} for all services
   * @throws IllegalArgumentException if an argument is invalid
   */
  public static UpdateKey of(String name, byte[] secret, List<String> services) {
    Arguments.require(
        secret.length >= SECRET_BYTES_MIN,
        "secret",
        secret.length + " bytes",
        "have at least " + SECRET_BYTES_MIN + " bytes");
    Arguments.require(!services.isEmpty(), "services", services, "not be empty");
    for (String service : services) {
      Arguments.require(
          service.matches(ServiceType.UPDATABLE + "\\*?|\\*"),
          "service",
          service,
          "be letters, digits, '-' or '_', optionally followed by '*'");
    }
    try {
      return new AutoValue_UpdateKey(
          Name.fromString(name, Name.root).canonicalize().toString(true),
          new SecretKeySpec(secret, "HmacSHA256"),
          services.stream().map(Names::lowerCase).toList());
    } catch (TextParseException e) {
      throw new IllegalArgumentException("key name (" + name + ") must be a domain name", e);
    }
  }

  /** Returns the name in lower case, without a trailing dot. */
  public abstract String name();

  /** Returns the secret that the server shares with the clients of this key. */
  public abstract SecretKey secret();

  /** Returns the names and prefixes of the services, in lower case. */
  public abstract List<String> services();

  @Override
  public final String toString() {
    return "UpdateKey[name=%s, services=%s]".formatted(name(), services());
  }
}
