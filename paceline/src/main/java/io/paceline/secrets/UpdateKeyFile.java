package io.paceline.secrets;

import io.paceline.common.validation.Names;
import io.paceline.dns.config.UpdateKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads BIND's {@code key} statements, as {@code tsig-keygen} writes them. The {@code services}
 * clause is Paceline's; without it a key is bound to the service of its own name.
 *
 * <pre>
 * key "shop" {
 *   algorithm hmac-sha256;
 *   secret "BASE64";
 *   services { web; api-*; };
 * };
 * </pre>
 */
public final class UpdateKeyFile {
  private static final String WHAT = "DNS update key file";

  private static final Pattern TOKEN =
      Pattern.compile(
          "(?<comment>(?:#|//).*|/\\*(?s:.*?)\\*/)|\"(?<quoted>[^\"\\n]*)\"|[^\\s{};\"]+|\\S");

  private final String text;
  private final Matcher tokens;

  /** The next token, or null at the end. Errors do not quote it, because it may be a secret. */
  private @Nullable String next;

  private int consumedChars;

  private UpdateKeyFile(String text) {
    this.text = text;
    this.tokens = TOKEN.matcher(text);
    advance();
  }

  /** Returns the keys of files that only their owner may read. Each file must have at least one. */
  public static List<UpdateKey> read(List<Path> files) throws KeyFileException {
    List<UpdateKey> keys = new ArrayList<>();
    for (Path file : files) {
      keys.addAll(read(file));
    }
    return keys;
  }

  private static List<UpdateKey> read(Path file) throws KeyFileException {
    var parser = new UpdateKeyFile(SecretFile.read(WHAT, file));
    List<UpdateKey> keys = new ArrayList<>();
    try {
      do {
        keys.add(parser.key());
      } while (parser.next != null);
    } catch (IllegalArgumentException e) {
      throw SecretFile.unusable(WHAT, file, "line " + parser.line() + ": " + e.getMessage());
    }
    return keys;
  }

  private UpdateKey key() {
    expect("key");
    String name = take();
    byte[] secret = new byte[0];
    List<String> services = List.of(name.replaceFirst("\\.$", ""));
    expect("{");
    while (!"}".equals(next)) {
      switch (take()) {
        case "algorithm" -> expect("hmac-sha256");
        case "secret" -> secret = secret();
        case "services" -> services = services();
        default -> throw new IllegalArgumentException("expected algorithm, secret or services");
      }
      expect(";");
    }
    expect("}");
    expect(";");
    return UpdateKey.of(name, secret, services);
  }

  private byte[] secret() {
    try {
      return Base64.getDecoder().decode(take());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("expected a secret in base64", e);
    }
  }

  private List<String> services() {
    List<String> services = new ArrayList<>();
    expect("{");
    while (!"}".equals(next)) {
      services.add(take());
      expect(";");
    }
    expect("}");
    return services;
  }

  private void expect(String token) {
    if (next == null || !Names.lowerCase(take()).equals(token)) {
      throw new IllegalArgumentException("expected '" + token + "'");
    }
  }

  private String take() {
    String token = next;
    if (token == null) {
      throw new IllegalArgumentException("the file ends inside a key");
    }
    consumedChars = tokens.end();
    advance();
    return token;
  }

  private void advance() {
    next = null;
    while (next == null && tokens.find()) {
      if (tokens.group("comment") == null) {
        next = Objects.requireNonNullElse(tokens.group("quoted"), tokens.group());
      }
    }
  }

  private long line() {
    return Math.max(1, text.substring(0, consumedChars).lines().count());
  }
}
