package io.paceline.common.internal.validation;

import java.util.regex.Pattern;

/** Recognizes the environment variables and properties whose values are Paceline's secrets. */
public final class SecretNames {
  /** Spring accepts any case, and several separators or none. Windows ignores the case too. */
  private static final Pattern SECRET =
      Pattern.compile("(?i)paceline[._](key|(consul|agent)[._-]?token)");

  private SecretNames() {}

  /** Returns whether the name is that of a secret, such as {@code PACELINE_KEY}. */
  public static boolean isSecret(String name) {
    return SECRET.matcher(name).matches();
  }
}
