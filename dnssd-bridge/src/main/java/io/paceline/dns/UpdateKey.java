package io.paceline.dns;

import io.paceline.dns.internal.Labels;
import io.paceline.dns.internal.ServiceType;
import io.paceline.validation.Arguments;
import java.util.List;
import java.util.Objects;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TextParseException;

/**
 * A TSIG key for HMAC-SHA256 (RFC 8945), and the services that it may register and deregister.
 * Immutable. No method returns the secret.
 */
public final class UpdateKey {
  private static final int SECRET_BYTES_MIN = 16;

  private final Name name;
  private final SecretKeySpec secret;
  private final List<String> services;

  private UpdateKey(Name name, SecretKeySpec secret, List<String> services) {
    this.name = name;
    this.secret = secret;
    this.services = services;
  }

  /**
   * A key for these services.
   *
   * @param name a domain name, as clients send it
   * @param secret at least 16 bytes; copied
   * @param services at least one: {@code web}, {@code web*} for a prefix, or {@code *} for all
   * @throws IllegalArgumentException naming the invalid argument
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
          service.matches(InstanceId.SERVICE + "\\*?|\\*"),
          "service",
          service,
          "be letters, digits, '-' or '_', optionally followed by '*'");
    }
    try {
      return new UpdateKey(
          Name.fromString(name, Name.root),
          new SecretKeySpec(secret, "HmacSHA256"),
          services.stream().map(Labels::lowerCase).toList());
    } catch (TextParseException e) {
      throw new IllegalArgumentException("key name (" + name + ") must be a domain name", e);
    }
  }

  /** The name in lower case, without a trailing dot. */
  public String name() {
    return name.canonicalize().toString(true);
  }

  /** The names and prefixes of the services, in lower case. */
  public List<String> services() {
    return services;
  }

  boolean isNamed(Name other) {
    return name.equals(other);
  }

  boolean permits(ServiceType type) {
    String service = Labels.lowerCase(type.service());
    return services.stream()
        .anyMatch(
            s -> s.endsWith("*") ? service.startsWith(s.replace("*", "")) : service.equals(s));
  }

  TSIG tsig() {
    return new TSIG(TSIG.HMAC_SHA256, name, secret);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof UpdateKey that
        && name.equals(that.name)
        && secret.equals(that.secret)
        && services.equals(that.services);
  }

  @Override
  public int hashCode() {
    return Objects.hash(name, services);
  }

  @Override
  public String toString() {
    return "UpdateKey[name=%s, services=%s]".formatted(name(), services);
  }
}
