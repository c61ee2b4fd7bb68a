package io.paceline.spring;

import io.paceline.testing.Suite;
import java.util.regex.Pattern;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;

/**
 * Starts the test applications faster by skipping the parts of Spring Boot that no test uses. The
 * interop suite skips nothing, so it would detect a conflict with one of these parts.
 */
final class UnusedAutoConfigurationFilter implements AutoConfigurationImportFilter {
  private static final Pattern UNUSED =
      Pattern.compile(
          "org\\.springframework\\.boot\\.(.*\\.)?(admin|aop|audit|beans|cache|cloudfoundry"
              + "|condition|exchanges|gson|info|logging|management|mappings|metrics|observation"
              + "|sbom|scheduling|security|sql|startup|task|tracing|validation|websocket)\\..*");

  @Override
  public boolean[] match(String[] classes, AutoConfigurationMetadata metadata) {
    boolean[] matches = new boolean[classes.length];
    for (int i = 0; i < classes.length; i++) {
      // An element is null if another filter has rejected it.
      matches[i] =
          classes[i] != null
              && (Suite.INTEROP.isRunning() || !UNUSED.matcher(classes[i]).matches());
    }
    return matches;
  }
}
