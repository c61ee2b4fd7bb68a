package io.paceline.gossip.internal.host;

import java.io.IOException;
import java.net.BindException;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Spells options the way that the user configures them, so that an error can give one remedy: a
 * builder method, a command-line flag or a framework's property.
 */
@FunctionalInterface
public interface OptionNames {
  /** The names of the builder methods, such as {@code keyFile}. */
  OptionNames JAVA =
      option ->
          Pattern.compile("-(.)")
              .matcher(option)
              .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT));

  /** An operation on an option's value, such as resolving an address. */
  interface Step<R> {
    R run() throws IOException;
  }

  /** Returns the user's name for an option, which is given in the form {@code key-file}. */
  String of(String option);

  /** Runs a step, and prefixes any validation error with the name of the option. */
  static <R> R naming(String name, Step<R> step) throws IOException {
    try {
      return step.run();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
    } catch (BindException e) {
      BindException named = new BindException(name + ": " + e.getMessage());
      named.initCause(e);
      throw named;
    }
  }
}
