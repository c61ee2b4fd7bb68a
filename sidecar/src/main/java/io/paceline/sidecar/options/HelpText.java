package io.paceline.sidecar.options;

import java.util.regex.Pattern;
import picocli.CommandLine.Help;

/**
 * Lays out help text. Unlike picocli, it wraps lines only at spaces, and never inside a term such
 * as {@code HOST[:PORT]}. Not thread-safe.
 */
public final class HelpText {
  private static final int DESCRIPTION_COLUMN = 32;

  /** Matches the spaces at which a line may end. A default value stays with its label. */
  private static final Pattern BREAK = Pattern.compile("(?<!\\(default:) ");

  private final Help help;
  private final StringBuilder text = new StringBuilder();

  public HelpText(Help help) {
    this.help = help;
  }

  /** Adds a blank line and a heading. */
  public void heading(String title) {
    text.append(help.createHeading("%n@|bold %s:|@%n", title));
  }

  public void paragraph(String words) {
    wrap(words, 0, 0);
  }

  /** Adds an option or a parameter. The description starts on a new line if the term is long. */
  public void row(String name, String label, String description) {
    String value = label.isEmpty() ? "" : " " + label;
    text.append("  ").append(help.colorScheme().optionText(name)).append(value);
    int column = 2 + name.length() + value.length();
    if (column + 2 > DESCRIPTION_COLUMN) {
      text.append(System.lineSeparator());
      column = 0;
    }
    wrap(description, column, DESCRIPTION_COLUMN);
  }

  /** Continues the description of the last row on a new line. */
  public void details(String description) {
    wrap(description, 0, DESCRIPTION_COLUMN);
  }

  private void wrap(String words, int startColumn, int indent) {
    int width = help.commandSpec().usageMessage().width();
    int column = startColumn;
    for (String word : BREAK.split(words, -1)) {
      if (column > indent && column + 1 + word.length() > width) {
        text.append(System.lineSeparator());
        column = 0;
      }
      int spaces = column > indent ? 1 : indent - column;
      text.append(" ".repeat(spaces)).append(word);
      column += spaces + word.length();
    }
    text.append(System.lineSeparator());
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
