package io.paceline.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.opentest4j.AssertionFailedError;

/**
 * Keeps a file, or a region of a Markdown page, in sync with text that a test generates from the
 * code.
 *
 * <p>The page is committed so that it can be read without a build. If it is out of date, the test
 * fails. {@code tools/regenerate} updates the page by rerunning the test with {@code
 * -Dpaceline.docs.update=true}. Paths are relative to the test's module.
 */
public final class GeneratedPage {
  static final String UPDATE_PROPERTY = "paceline.docs.update";

  private GeneratedPage() {}

  /**
   * Asserts that the page contains {@code text} between the lines {@code <!-- generated: REGION
   * -->} and {@code <!-- end generated -->}. The rest of the page is written by hand.
   */
  public static void assertCurrent(Path page, String region, String text) throws IOException {
    String begin = "<!-- generated: " + region + " -->";
    String end = "<!-- end generated -->";
    String actual = Files.readString(page);
    int from = actual.indexOf(begin);
    int to = actual.indexOf(end, from);
    if (from < 0 || to < 0) {
      throw new AssertionFailedError(page + " needs the lines " + begin + " and " + end);
    }
    String expected =
        actual.substring(0, from) + begin + "\n\n" + text.strip() + "\n\n" + actual.substring(to);
    compare(page, actual, expected);
  }

  /** Asserts that the file's content is exactly {@code text}. */
  public static void assertFileIsCurrent(Path file, String text) throws IOException {
    compare(file, Files.readString(file), text);
  }

  /** Formats text as a Markdown table cell: one line, with pipes escaped. */
  public static String cell(String text) {
    return text.strip().replaceAll("\\s*\\R\\s*", " ").replace("|", "\\|");
  }

  private static void compare(Path page, String actual, String expected) throws IOException {
    if (actual.equals(expected)) {
      return;
    }
    if (Boolean.getBoolean(UPDATE_PROPERTY)) {
      Files.writeString(page, expected);
      return;
    }
    String message =
        "%s differs from the code, first in line %s. Do not edit generated text: run tools/regenerate"
            .formatted(page, firstDifferentLine(actual, expected));
    throw new AssertionFailedError(message, expected, actual);
  }

  private static int firstDifferentLine(String a, String b) {
    int line = 1;
    for (int i = 0; i < Math.min(a.length(), b.length()) && a.charAt(i) == b.charAt(i); i++) {
      if (a.charAt(i) == '\n') {
        line++;
      }
    }
    return line;
  }
}
