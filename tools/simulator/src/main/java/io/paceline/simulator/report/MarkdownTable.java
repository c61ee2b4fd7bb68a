package io.paceline.simulator.report;

import java.util.Locale;

/** A table that can be pasted into the documentation. Not thread-safe. */
public final class MarkdownTable {
  private final StringBuilder text = new StringBuilder();
  private final int columns;

  /** Creates an empty table with the given headings. */
  public MarkdownTable(String... headings) {
    columns = headings.length;
    row(headings);
    text.append("|---".repeat(columns)).append("|\n");
  }

  /**
   * Formats a number with thousands separators, regardless of locale. Returns a dash if the number
   * is not finite.
   */
  public static String number(double value, int decimals) {
    return Double.isFinite(value) ? String.format(Locale.ROOT, "%,." + decimals + "f", value) : "-";
  }

  /**
   * Adds a row.
   *
   * @throws IllegalArgumentException unless there is one cell for each heading
   */
  public void row(String... cells) {
    if (cells.length != columns) {
      throw new IllegalArgumentException("cells (" + cells.length + ") must be " + columns);
    }
    text.append("| ").append(String.join(" | ", cells)).append(" |\n");
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
